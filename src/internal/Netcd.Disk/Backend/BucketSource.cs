namespace Netcd.Disk.Backend;

/// <summary>A bucket to write, streamed because a second copy may not fit in memory.</summary>
/// <param name="Name">The name of the bucket.</param>
/// <param name="Read">Visits all key-value pairs, sorted bytewise. Must yield the same pairs on every call.</param>
public sealed record BucketSource(string Name, Action<Action<ReadOnlySpan<byte>, ReadOnlySpan<byte>>> Read)
{
    internal static BucketSource Of(BackendBucket bucket) => new(bucket.Name, visit =>
    {
        foreach (var (key, value) in bucket.Pairs)
        {
            visit(key, value);
        }
    });
}
