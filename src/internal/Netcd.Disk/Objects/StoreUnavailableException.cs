namespace Netcd.Disk.Objects;

/// <summary>A store is overloaded, or cannot be reached. The same request may succeed later.</summary>
/// <param name="message">What has failed.</param>
/// <param name="hasResponded">Whether the store itself has said so. Otherwise its address may be wrong.</param>
/// <param name="cause">The failure of the SDK.</param>
public sealed class StoreUnavailableException(string message, bool hasResponded, Exception? cause) : IOException(message, cause)
{
    public bool HasResponded { get; } = hasResponded;

    /// <summary>Whether an HTTP status asks for a later attempt.</summary>
    public static bool IsTemporary(int status) => status is 408 or 429 or 500 or 502 or 503 or 504;
}
