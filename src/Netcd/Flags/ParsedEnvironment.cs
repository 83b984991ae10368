using Microsoft.Extensions.Logging;

namespace Netcd.Flags;

/// <summary>The parsed ETCD_* environment variables.</summary>
internal sealed class ParsedEnvironment : FlagSource
{
    /// <summary>One line per invalid variable.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Log messages about used, shadowed and unrecognized variables, written once logging is set up.</summary>
    public List<StartupNote> Notes { get; } = [];

    public override string NameOf(Flag flag) => flag.VariableName;

    public override string OriginOf(Flag flag) => $"variable {flag.VariableName}";
}

/// <summary>A log message produced before logging is set up.</summary>
internal sealed record StartupNote(LogLevel Level, string Text)
{
    /// <summary>Whether it names a flag or variable that does not act, even if that is no warning.</summary>
    public bool IsAboutIgnoredFlag { get; init; }
}
