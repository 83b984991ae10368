using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc;

/// <summary>Remembers the latest keys that canceled calls of <c>Lock</c> and <c>Campaign</c> have deleted. Thread-safe.</summary>
/// <remarks>Their events look like any other deletion. Only the transaction in the log shows the cause, at every member.</remarks>
public sealed class LockWithdrawals
{
    private const int CountMax = 16_384;

    private readonly Lock _lock = new();
    private readonly Queue<long> _createRevisions = [];

    public bool Contains(long createRevision)
    {
        using var scope = _lock.EnterScope();
        return _createRevisions.Contains(createRevision);
    }

    /// <summary>Call it for a request that has changed a key, before the change is visible.</summary>
    internal void Observe(MvccRequest request)
    {
        if (request is TxnRequest
            {
                Success: [TxnRequest { Compares: [{ Target: CompareTarget.CreateRevision }], Operations: [DeleteRangeRequest] }],
                Compares: [{ Target: CompareTarget.CreateRevision, Number: var createRevision }],
            })
        {
            using var scope = _lock.EnterScope();
            if (_createRevisions.Count == CountMax)
            {
                _createRevisions.Dequeue();
            }

            _createRevisions.Enqueue(createRevision);
        }
    }
}
