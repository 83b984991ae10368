namespace Netcd.Disk.Backend;

/// <summary>A bucket to be written, which may be larger than memory has room for twice.</summary>
/// <param name="Name">The name of the bucket.</param>
/// <param name="Read">Gives all keys with their values, sorted bytewise; the same ones each time it is called.</param>
public sealed record BucketSource(string Name, Action<Action<ReadOnlySpan<byte>, ReadOnlySpan<byte>>> Read)
{
    internal static BucketSource Of(BackendBucket bucket) => new(bucket.Name, take =>
    {
        foreach (var (key, value) in bucket.Pairs)
        {
            take(key, value);
        }
    });
}
