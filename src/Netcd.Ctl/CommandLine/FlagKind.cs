namespace Netcd.Ctl.CommandLine;

/// <summary>The type of a flag's value.</summary>
internal enum FlagKind
{
    /// <summary>A Boolean, set by its presence or with <c>=true</c> or <c>=false</c>. It does not consume the next argument.</summary>
    Switch,
    Text,
    Number,
    Unsigned,
    Duration,

    /// <summary>A string that may be given several times.</summary>
    List,
}
