namespace Netcd.Server.Compatibility.Checking;

/// <summary>How a finding affects the swap, from harmless to worst.</summary>
public enum CheckLevel
{
    Ok,
    Warning,

    /// <summary>Something could not be read or reached.</summary>
    Unknown,

    /// <summary>The swap would fail or do harm.</summary>
    Stop,
}

/// <summary>One line of the report of <c>netcd check</c> or <c>netcdctl trial report</c>.</summary>
public sealed record CheckFinding(CheckLevel Level, string Text)
{
    public string Label => Level switch
    {
        CheckLevel.Stop => "STOP",
        CheckLevel.Unknown => "UNKNOWN",
        CheckLevel.Warning => "warning",
        _ => "ok",
    };

    public static CheckFinding Ok(string text) => new(CheckLevel.Ok, text);

    public static CheckFinding Warning(string text) => new(CheckLevel.Warning, text);

    public static CheckFinding Unknown(string text) => new(CheckLevel.Unknown, text);

    public static CheckFinding Stop(string text) => new(CheckLevel.Stop, text);
}
