using Netcd.Mvcc.Keys;

namespace Netcd.Mvcc.Requests;

/// <summary>Limits the keys that one transaction scans, and the keys that its result holds.</summary>
/// <remarks>Both limits grow with the store, so that one range over all keys always fits.</remarks>
internal sealed class TxnBudget(KeyIndex index)
{
    private const long ScannedKeysBase = 16_000_000; // Plus four times the keys of the store.
    private const long HeldKeysBase = 1_000_000; // Plus the keys of the store; 16 bytes each.
    private const int SortFactor = 16; // Sorting a key costs as much as scanning this many.

    private static readonly KeyRange AllKeys = new(new byte[] { 0 }, new byte[] { 0 });

    private long _scannedKeys;
    private long _heldKeys;
    private long? _storeKeys;

    public bool IsExceeded { get; private set; }

    private long StoreKeys => _storeKeys ??= index.CountAtMost(AllKeys);

    /// <summary>Charges what every member must scan to apply the transaction: compares and deletes, of both branches.</summary>
    public bool TryChargeWrites(TxnRequest txn) =>
        txn.Compares.All(compare => TryScan(compare.Keys, factor: 1))
        && txn.Operations.All(operation => operation switch
        {
            DeleteRangeRequest delete => TryScan(delete.Keys, factor: 1),
            TxnRequest nested => TryChargeWrites(nested),
            _ => true,
        });

    /// <summary>Reads a range of the transaction, or skips it once the budget is exceeded.</summary>
    public V3Result Read(MvccView view, RangeRequest range)
    {
        if (!TryScan(range.Keys, range.Target == SortTarget.Key ? 1 : SortFactor))
        {
            return V3Result.Found.Skipped;
        }

        var result = view.Range(range);
        _heldKeys += (result as V3Result.Found)?.Keys.Count ?? 0;
        IsExceeded = _heldKeys > HeldKeysBase && _heldKeys > HeldKeysBase + StoreKeys;
        return result;
    }

    private bool TryScan(KeyRange keys, int factor)
    {
        if (!IsExceeded && !keys.IsOneKey)
        {
            var isFirst = _scannedKeys == 0; // One range is allowed as it is outside a transaction, sorted or not.
            _scannedKeys += index.CountAtMost(keys) * (isFirst ? 1L : factor);
            IsExceeded = _scannedKeys > ScannedKeysBase && _scannedKeys > ScannedKeysBase + (4 * StoreKeys);
        }

        return !IsExceeded;
    }
}
