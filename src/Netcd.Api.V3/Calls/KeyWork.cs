using Netcd.Mvcc;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;
using Netcd.Server.Scheduling;

namespace Netcd.Api.V3.Calls;

/// <summary>Estimates how long work on keys takes, before it is done.</summary>
internal static class KeyWork
{
    private const long KeyNs = 100;
    private const long DecodedKeyNs = 2000; // To sort or to compare it.
    private const long VersionNs = 20;
    private const long StoredByteNs = 2;

    public static LongWork ToRead(RevisionReader revisions, KeyRequest request) => new(NsOf(revisions, request));

    /// <summary>For a hash or a backup.</summary>
    public static LongWork ToReadAll(RevisionReader revisions) => new(revisions.ReadSize().Bytes * StoredByteNs);

    public static LongWork ToAnswer(KeyResult result)
    {
        var (keys, bytes) = (0L, 0L);
        foreach (var record in RecordsOf(result))
        {
            keys++;
            bytes += record.Stored.Length;
        }

        return LongWork.ToAnswer(keys, bytes);
    }

    private static long NsOf(RevisionReader revisions, KeyRequest request) =>
        request is TxnRequest txn ? NsOf(revisions, txn) : NsOf(revisions, (RangeRequest)request);

    private static long NsOf(RevisionReader revisions, TxnRequest txn) =>
        txn.Compares.Sum(compare => revisions.CountAtMost(compare.Keys) * DecodedKeyNs)
        + txn.Success.Concat(txn.Failure).Sum(request => NsOf(revisions, request));

    private static long NsOf(RevisionReader revisions, RangeRequest range)
    {
        // An old version is found by going back through the newer ones, and each revision since may have made one.
        var versions = range.Revision > 0 ? Math.Max(revisions.CurrentRevision - range.Revision, 0) : 0;
        return (revisions.CountAtMost(range.Keys) * (range.Target == SortTarget.Key ? KeyNs : DecodedKeyNs)) + (versions * VersionNs);
    }

    private static IEnumerable<KeyRecord> RecordsOf(KeyResult result) => result switch
    {
        KeyResult.Found found => found.Keys,
        KeyResult.Deleted deleted => deleted.Previous,
        KeyResult.Put { Previous: { } previous } => [previous],
        KeyResult.Txn txn => txn.Results.SelectMany(RecordsOf),
        _ => [],
    };
}
