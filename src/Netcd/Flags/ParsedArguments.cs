namespace Netcd.Flags;

/// <summary>A parsed command line: flag values, positional arguments and errors.</summary>
internal sealed class ParsedArguments : FlagSource
{
    public List<string> Positional { get; } = [];

    /// <summary>One line per error, in Go's wording and in command-line order.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Whether "-h" or "--help" came before any error.</summary>
    public bool HelpRequested { get; set; }

    public override string NameOf(Flag flag) => flag.ToString();

    public override string OriginOf(Flag flag) => "flag";
}
