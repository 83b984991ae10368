namespace Netcd.Server.Logging;

/// <summary>The fields of a line in the structured log.</summary>
public sealed class LogFields(params IReadOnlyList<KeyValuePair<string, object>> all)
{
    public IReadOnlyList<KeyValuePair<string, object>> All => all;

    /// <summary>What the plain log shows instead. Default: nothing.</summary>
    public string Text { get; init; } = "";

    public override string ToString() => Text;
}
