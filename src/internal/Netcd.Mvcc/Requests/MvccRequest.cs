using System.Collections.Immutable;

namespace Netcd.Mvcc.Requests;

/// <summary>A v3 key-value request, alone or within a transaction.</summary>
public closed record MvccRequest;

/// <summary>An operation of a transaction with no request set. It is rejected before it is proposed.</summary>
public sealed record EmptyRequest : MvccRequest
{
    public static readonly EmptyRequest Instance = new();
}

/// <summary>Sets a key.</summary>
public sealed record PutRequest : MvccRequest
{
    public required ReadOnlyMemory<byte> Key { get; init; }

    public ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>The lease to attach the key to, or 0 for none.</summary>
    public long Lease { get; init; }

    /// <summary>Whether to return the previous key and value (prev_kv).</summary>
    public bool WithPrevious { get; init; }

    /// <summary>Whether to keep the current value (ignore_value). The key must exist.</summary>
    public bool IgnoreValue { get; init; }

    /// <summary>Whether to keep the current lease (ignore_lease). The key must exist.</summary>
    public bool IgnoreLease { get; init; }
}

/// <summary>Deletes all keys in a range.</summary>
/// <param name="Keys">The range to delete.</param>
/// <param name="WithPrevious">Whether to return the deleted keys and values (prev_kv).</param>
public sealed record DeleteRangeRequest(KeyRange Keys, bool WithPrevious) : MvccRequest;

/// <summary>Executes one of two lists of requests atomically, in one revision.</summary>
/// <param name="Compares">If all are true, or there are none, <paramref name="Success"/> is executed.</param>
/// <param name="Success">The requests to execute in order on success.</param>
/// <param name="Failure">The requests to execute otherwise.</param>
public sealed record TxnRequest(
    ImmutableArray<Compare> Compares, ImmutableArray<MvccRequest> Success, ImmutableArray<MvccRequest> Failure) : MvccRequest
{
    /// <summary>The requests of both branches, those of <see cref="Success"/> first.</summary>
    public ImmutableArray<MvccRequest> Operations { get; } = Success.AddRange(Failure);

    /// <summary>The number of operations in both branches, including nested ones.</summary>
    public int OperationCount { get; } = CountOperations(Success) + CountOperations(Failure);

    /// <summary>Whether both lists only read.</summary>
    public bool IsReadOnly => Operations.All(static request => request is RangeRequest);

    /// <summary>Whether it asks for a local read. Only ranges can ask, so a transaction that only compares does not.</summary>
    public bool IsSerializable => !Operations.IsEmpty && Operations.All(static request => request is RangeRequest { IsSerializable: true });

    /// <summary>Whether a range at any level names a revision, which may turn out to be compacted or in the future.</summary>
    public bool ReadsAtRevision => Operations.Any(NamesRevision);

    /// <summary>Whether older etcds skip a permission of it: for a nested transaction, or for a put's previous value or lease.</summary>
    public bool HasUncheckedOperations =>
        Operations.Any(static request => request is TxnRequest or PutRequest { WithPrevious: true } or PutRequest { Lease: not 0 });

    /// <summary>Replaces each negative revision by 0. Both mean the newest, but in the log a negative one counts as compacted.</summary>
    public TxnRequest WithoutNegativeRevisions() =>
        new(Compares, [.. Success.Select(WithoutNegativeRevision)], [.. Failure.Select(WithoutNegativeRevision)]);

    /// <summary>Whether either list has a put.</summary>
    internal bool HasPuts(bool includesNested) =>
        Operations.Any(request => request is PutRequest || (includesNested && request is TxnRequest txn && txn.HasPuts(true)));

    internal static int CountOperations(ImmutableArray<MvccRequest> branch)
    {
        var count = branch.Length;
        foreach (var request in branch)
        {
            count += (request as TxnRequest)?.OperationCount ?? 0;
        }

        return count;
    }

    private static MvccRequest WithoutNegativeRevision(MvccRequest request) => request switch
    {
        RangeRequest { Revision: < 0 } range => range with { Revision = 0 },
        TxnRequest nested => nested.WithoutNegativeRevisions(),
        _ => request,
    };

    private static bool NamesRevision(MvccRequest request) =>
        request is RangeRequest { Revision: not 0 } or TxnRequest { ReadsAtRevision: true };
}
