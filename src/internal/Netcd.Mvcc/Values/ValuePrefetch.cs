using System.Buffers;
using Netcd.Mvcc.Keys;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Values;

/// <summary>Brings the values that decide a request into the page cache, so that executing it does not wait for the disk.</summary>
internal sealed class ValuePrefetch(MvccView view, bool mayBlock)
{
    private long _bytesLeft = 256 << 20; // Takes the driver about a tenth of a second.

    public PrefetchResult Run(MvccRequest request) =>
        !TryRun(request) ? PrefetchResult.WouldBlock : _bytesLeft < 0 ? PrefetchResult.TooLarge : PrefetchResult.Done;

    /// <summary>Whether executing a request reads a value, apart from those that only its response has.</summary>
    public static bool IsNeeded(MvccRequest request) => request switch
    {
        PutRequest put => put.IgnoreValue,
        RangeRequest range => range.Target == SortTarget.Value,
        TxnRequest txn => txn.Compares.Any(static compare => compare.Target == CompareTarget.Value)
            || txn.Success.Any(IsNeeded) || txn.Failure.Any(IsNeeded),
        _ => false,
    };

    private bool TryRun(MvccRequest request) => request switch
    {
        PutRequest { IgnoreValue: true } put => TryRead(KeyRange.Of(put.Key)),
        RangeRequest { Target: SortTarget.Value } range => TryRead(range.Keys),
        TxnRequest txn => txn.Compares.All(compare => compare.Target != CompareTarget.Value || TryRead(compare.Keys))
            && txn.Operations.All(TryRun),
        _ => true,
    };

    private bool TryRead(KeyRange keys)
    {
        if (!keys.IsOneKey && !mayBlock)
        {
            return false; // It may take long even if nothing waits for the disk.
        }

        var walk = new KeyCursor(view.Data.Index, keys.Key.Span);
        while (_bytesLeft >= 0 && walk.MoveNext() && keys.EndsAfter(walk.Current.Key))
        {
            var newest = walk.Current;
            if (!newest.IsExternal)
            {
                continue;
            }

            _bytesLeft -= newest.StoredBytes;
            var buffer = ArrayPool<byte>.Shared.Rent(newest.StoredBytes);
            var isRead = newest.TryCopyTo(buffer.AsSpan(0, newest.StoredBytes), mayBlock);
            ArrayPool<byte>.Shared.Return(buffer);
            if (!isRead)
            {
                return false;
            }
        }

        return true;
    }
}
