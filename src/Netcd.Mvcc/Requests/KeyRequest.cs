using System.Collections.Immutable;

namespace Netcd.Mvcc.Requests;

/// <summary>What can be asked of the keys, alone or within a transaction.</summary>
public abstract record KeyRequest
{
    private protected KeyRequest()
    {
    }
}

/// <summary>An operation of a transaction with no request set. It is rejected before it is proposed.</summary>
public sealed record EmptyRequest : KeyRequest
{
    public static readonly EmptyRequest Instance = new();
}

/// <summary>Sets a key.</summary>
public sealed record PutRequest : KeyRequest
{
    public required ReadOnlyMemory<byte> Key { get; init; }

    public ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>The lease that the key ends with; 0 for none.</summary>
    public long Lease { get; init; }

    /// <summary>Whether the answer has what was there.</summary>
    public bool WithPrevious { get; init; }

    /// <summary>Whether the key keeps its value, and must exist.</summary>
    public bool KeepsValue { get; init; }

    /// <summary>Whether the key keeps its lease, and must exist.</summary>
    public bool KeepsLease { get; init; }
}

/// <summary>Deletes all keys of a range.</summary>
/// <param name="Keys">The range to delete.</param>
/// <param name="WithPrevious">Whether the answer has what was there.</param>
public sealed record DeleteRangeRequest(KeyRange Keys, bool WithPrevious) : KeyRequest;

/// <summary>Carries out one of two lists of requests, all of it in one revision.</summary>
/// <param name="Compares">If all of them hold, or there are none, <paramref name="Success"/> is carried out.</param>
/// <param name="Success">Requests in their order.</param>
/// <param name="Failure">The other ones.</param>
public sealed record TxnRequest(
    ImmutableArray<Compare> Compares, ImmutableArray<KeyRequest> Success, ImmutableArray<KeyRequest> Failure) : KeyRequest
{
    /// <summary>The number of operations in both branches, including nested ones.</summary>
    public int OperationCount { get; } = CountOperations(Success) + CountOperations(Failure);

    /// <summary>Whether it only reads, whichever list is carried out.</summary>
    public bool IsReadOnly =>
        Success.All(static request => request is RangeRequest) && Failure.All(static request => request is RangeRequest);

    /// <summary>Whether one of the lists sets a key. As in etcd, nested transactions are not looked into.</summary>
    internal bool HasPuts =>
        Success.Any(static request => request is PutRequest) || Failure.Any(static request => request is PutRequest);

    internal static int CountOperations(ImmutableArray<KeyRequest> branch) =>
        branch.Length + branch.Sum(static request => (request as TxnRequest)?.OperationCount ?? 0);
}
