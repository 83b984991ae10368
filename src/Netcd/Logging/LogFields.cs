namespace Netcd.Logging;

/// <summary>Extra fields that only the structured log shows. Formats as empty text in the message.</summary>
internal sealed class LogFields(params IReadOnlyList<KeyValuePair<string, object>> all)
{
    public IReadOnlyList<KeyValuePair<string, object>> All => all;

    public override string ToString() => "";
}
