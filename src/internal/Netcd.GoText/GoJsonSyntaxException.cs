namespace Netcd.GoText;

/// <summary>A request body is not valid JSON. The message matches Go's decoder, since clients see it.</summary>
public sealed class GoJsonSyntaxException(string message) : Exception(message)
{
    /// <summary>It may be JSON, but has more levels or values than are read.</summary>
    public bool ExceedsLimit { get; init; }
}
