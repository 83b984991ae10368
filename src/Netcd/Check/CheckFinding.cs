namespace Netcd.Check;

/// <summary>How a finding affects the swap, from harmless to worst.</summary>
internal enum CheckLevel
{
    Ok,
    Warning,

    /// <summary>Something could not be read or reached.</summary>
    Unknown,

    /// <summary>The swap would fail or do harm.</summary>
    Stop,
}

/// <summary>One line of the report of <c>netcd check</c>.</summary>
internal sealed record CheckFinding(CheckLevel Level, string Text)
{
    public static CheckFinding Ok(string text) => new(CheckLevel.Ok, text);

    public static CheckFinding Warning(string text) => new(CheckLevel.Warning, text);

    public static CheckFinding Unknown(string text) => new(CheckLevel.Unknown, text);

    public static CheckFinding Stop(string text) => new(CheckLevel.Stop, text);
}
