using Netcd.Disk.Backend.Bolt;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend;

/// <summary>A bucket to write, streamed because it may not fit in memory.</summary>
/// <param name="Name">The name of the bucket.</param>
/// <param name="Read">Visits all key-value pairs, sorted bytewise. Must yield the same pairs on every call.</param>
public sealed record BucketSource(string Name, Action<PairVisitor> Read)
{
    /// <summary>Optionally a faster <see cref="Read"/>, whose values have only the right lengths.</summary>
    public Action<PairVisitor>? Measure { get; init; }

    /// <summary>For the bucket of the keys: visits every record after a main revision, compacted or not.</summary>
    public Action<long, PairVisitor>? ReadAfter { get; init; }

    /// <summary>Optionally finds the greatest key without a pass over all; null if there is none.</summary>
    public Func<byte[]?>? FindLastKey { get; init; }

    /// <summary>Adds or replaces a pair. Its key must sort last, except in the <c>meta</c> bucket, which the writer sorts.</summary>
    public BucketSource With(byte[] newKey, byte[] newValue)
    {
        return new(Name, visit => Visit(Read, visit))
        {
            Measure = visit => Visit(Measure ?? Read, visit),
            ReadAfter = ReadAfter is not { } readAfter ? null : (main, visit) =>
            {
                if (RevisionKey.Read(newKey)?.Main > main)
                {
                    Visit(each => readAfter(main, each), visit);
                }
            },
        };

        void Visit(Action<PairVisitor> read, PairVisitor visit)
        {
            read((key, value) =>
            {
                if (!key.SequenceEqual(newKey))
                {
                    visit(key, value);
                }
            });
            visit(newKey, newValue);
        }
    }

    internal static BucketSource Of(BackendBucket bucket) => new(bucket.Name, visit =>
    {
        foreach (var (key, value) in bucket.Pairs)
        {
            visit(key, value);
        }
    });
}
