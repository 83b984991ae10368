using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Server.Quotas;

/// <summary>The one rule for the puts that pass a full store or prefix: those that free space or keep a leader (decision 79).</summary>
/// <remarks>Each kind has its own allowance, so that a client that runs away cannot use up that of a more important one.</remarks>
/// <param name="Steps">The size of its <see cref="Allowance"/>.</param>
/// <param name="IsKnownKey">Whether the name of the key shows its purpose.</param>
internal sealed record OverQuotaWrite(int Steps, bool IsKnownKey)
{
    private const int RevisionBytesMax = 64;
    private const int LeaseBytesMax = 4096;
    private const int RenewalBytesMax = 1024;

    private const int RawField = 2; // Of runtime.Unknown.
    private const int MetadataField = 1;
    private const int DeletionTimestampField = 9;

    /// <summary>Kubernetes puts this key before each compaction.</summary>
    private static readonly OverQuotaWrite Compaction = new(Allowance.StepsMax, IsKnownKey: true);

    /// <summary>A Lease of Kubernetes. Its controllers exit if they cannot renew theirs.</summary>
    private static readonly OverQuotaWrite Lease = new(Steps: 7, IsKnownKey: true);

    /// <summary>Kubernetes updates an object in order to delete it, and controllers then report its status.</summary>
    private static readonly OverQuotaWrite Terminating = new(Steps: 6, IsKnownKey: false);

    /// <summary>Enough to delete an encrypted object, which cannot be recognized.</summary>
    private static readonly OverQuotaWrite Update = new(Steps: 2, IsKnownKey: false);

    /// <summary>Any other election that renews a small key by compare-and-swap.</summary>
    private static readonly OverQuotaWrite Renewal = new(Steps: 1, IsKnownKey: false);

    /// <summary>Returns the kind of a put, or null if it must fit.</summary>
    /// <param name="put">The put.</param>
    /// <param name="parent">Its transaction, if any.</param>
    /// <param name="store">Has the versions of its key.</param>
    /// <param name="fullAt">The revision from which the key's uncompacted updates count.</param>
    public static OverQuotaWrite? Find(PutRequest put, TxnRequest? parent, MvccReader store, long fullAt)
    {
        if (put is { IgnoreValue: false, Value.Length: <= RevisionBytesMax } && put.Key.Span.SequenceEqual("compact_rev_key"u8))
        {
            return Compaction;
        }

        var (update, countMax, growthBytesMax) = HasDeletionTimestamp(put.Value.Span) ? (Terminating, 16, 4096) : (Update, 3, 512);
        if (store.MeasureUpdates(put.Key.Span, fullAt, countMax) is not var (oldBytes, count))
        {
            return null;
        }

        var bytes = put.IgnoreValue ? oldBytes : put.Value.Length;
        return bytes <= LeaseBytesMax && put.Key.Span.IndexOf("/leases/"u8) >= 0 ? Lease
            : count < countMax && bytes - oldBytes <= growthBytesMax ? update
            : bytes <= RenewalBytesMax && IsGuarded(put, parent) ? Renewal
            : null;
    }

    /// <summary>Whether the transaction of a put compares its key.</summary>
    public static bool IsGuarded(PutRequest put, TxnRequest? parent) =>
        parent is not null && parent.Compares.Any(compare => compare.Keys.Key.Span.SequenceEqual(put.Key.Span));

    private static bool HasDeletionTimestamp(ReadOnlySpan<byte> value)
    {
        var magic = "k8s\0"u8;
        if (!value.StartsWith(magic))
        {
            return value.IndexOf("deletionTimestamp"u8) >= 0; // Custom resources are JSON or CBOR.
        }

        try
        {
            return !Find(Find(Find(value[magic.Length..], RawField), MetadataField), DeletionTimestampField).IsEmpty;
        }
        catch (WireFormatException)
        {
            return false;
        }
    }

    private static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> message, int field)
    {
        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            if (reader.Field == field)
            {
                return reader.Bytes();
            }

            reader.Skip();
        }

        return [];
    }
}
