namespace Netcd.Store.V2.Persistence;

/// <summary>A snapshot's data is not a valid v2 store.</summary>
/// <param name="offset">The byte offset of the error.</param>
/// <param name="problem">A description of the error.</param>
/// <param name="inner">The JSON reader's exception; null if the JSON is well-formed but its content is invalid.</param>
public sealed class V2StoreFormatException(long offset, string problem, Exception? inner)
    : FormatException($"Store snapshot at byte {offset}: {problem}", inner)
{
    public long Offset { get; } = offset;
}
