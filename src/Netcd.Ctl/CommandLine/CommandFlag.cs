namespace Netcd.Ctl.CommandLine;

/// <summary>The definition of a command-line flag.</summary>
/// <param name="Kind">The type of its value.</param>
/// <param name="Names">Its name, and optionally its short name after a comma: <c>output, o</c>.</param>
/// <param name="Usage">One sentence of help. Text in backquotes is also used as the value's placeholder.</param>
/// <param name="Default">The default value, as a user would type it.</param>
internal sealed record CommandFlag(FlagKind Kind, string Names, string Usage, string Default = "")
{
    public string Name => AllNames[0];

    /// <summary>The allowed values; empty if they cannot be enumerated.</summary>
    public IReadOnlyList<string> Choices { get; init; } = [];

    /// <summary>Whether the command refuses to run without it. Only etcdutl has such flags.</summary>
    public bool IsRequired { get; init; }

    /// <summary>Whether etcd 3.6 or later added it. The help of etcdctl and etcdutl, which is that of 3.5, omits it.</summary>
    public bool IsOfEtcd36 { get; init; }

    /// <summary>Whether it is a flag of a v3 command that no etcdctl has. The help of etcdctl omits it too.</summary>
    public bool IsOfNetcd { get; init; }

    /// <summary>The name that other commands have for the same idea. <see cref="ParsedFlags.IsOwnGrammar"/> accepts it too.</summary>
    public string? AlsoCalled { get; init; }

    /// <summary>What a number counts, if that is time. <see cref="ParsedFlags.IsOwnGrammar"/> then accepts a duration too.</summary>
    public TimeSpan? Unit { get; init; }

    public IReadOnlyList<string> AllNames { get; } = Names.Split(", ");

    public static string WithDashes(string name) => (name.Length == 1 ? "-" : "--") + name;
}
