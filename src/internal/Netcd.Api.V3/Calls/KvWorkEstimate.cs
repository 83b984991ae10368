using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Scheduling;

namespace Netcd.Api.V3.Calls;

/// <summary>Estimates the CPU time of work on keys, so that long work can move to a thread of its own.</summary>
internal static class KvWorkEstimate
{
    private const long KeyNs = 100;
    private const long DecodedKeyNs = 2000; // To sort or compare a key.
    private const long StoredByteNs = 2;
    private const long OperationNs = 1000; // To validate one operation of a transaction.

    public static LongWork ToCheck(TxnRequest txn) => new(txn.OperationCount * OperationNs);

    public static LongWork ForRead(MvccReader store, MvccRequest request) => new(CostNs(store, request));

    /// <summary>For a hash or a snapshot.</summary>
    public static LongWork ForFullScan(MvccReader store) => new(store.ReadSize().Bytes * StoredByteNs);

    private static long CostNs(MvccReader store, MvccRequest request) => request switch
    {
        TxnRequest txn => CostNs(store, txn),
        RangeRequest range => CostNs(store, range),
        PutRequest or DeleteRangeRequest or EmptyRequest => 0,
    };

    private static long CostNs(MvccReader store, TxnRequest txn) =>
        txn.Compares.Sum(compare => store.CountAtMost(compare.Keys) * DecodedKeyNs)
        + txn.Operations.Sum(request => CostNs(store, request));

    private static long CostNs(MvccReader store, RangeRequest range) =>
        store.CountScannedAtMost(range) * (range.Target == SortTarget.Key ? KeyNs : DecodedKeyNs);
}
