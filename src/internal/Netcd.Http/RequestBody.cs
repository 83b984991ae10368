namespace Netcd.Http;

/// <summary>The result of reading a request body.</summary>
public enum BodyStatus
{
    Complete,
    TooLarge,
    Failed,
}

/// <summary>A request body, as far as it could be read.</summary>
/// <param name="Status">Whether all of it was read.</param>
/// <param name="Bytes">The body, at most one byte over the limit. Valid until the handler returns.</param>
/// <param name="Error">Go's error message, or null if there was no error.</param>
public readonly record struct RequestBody(BodyStatus Status, ReadOnlyMemory<byte> Bytes, string? Error);
