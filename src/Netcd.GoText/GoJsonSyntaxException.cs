namespace Netcd.GoText;

/// <summary>A request body is not JSON. The message is the one that Go's decoder gives, since clients see it.</summary>
public sealed class GoJsonSyntaxException(string message) : Exception(message)
{
    /// <summary>It may be JSON, but has more levels or values than are read.</summary>
    public bool ExceedsLimit { get; init; }
}
