using Netcd.Mvcc.Requests;

namespace Netcd.Api.V3.Calls;

/// <summary>Validates key requests as etcd does, in its order. It also rejects those that would crash an etcd that applies them.</summary>
internal static class KvRequestValidator
{
    public static void Check(RangeRequest request)
    {
        RequireKey(request.Keys.Key);
        if (request.Order is < SortOrder.None or > SortOrder.Descending || request.Target is < SortTarget.Key or > SortTarget.Value)
        {
            throw RpcErrors.InvalidSort();
        }
    }

    /// <summary>Checks the request of a range stream. A target without an order sorts too, as it does in a range.</summary>
    public static void CheckStream(RangeRequest request)
    {
        Check(request);
        if (request.Order == SortOrder.Descending || request.Target != SortTarget.Key)
        {
            throw RpcErrors.RangeStreamSorts();
        }

        if (request is not { ModRevisionMin: 0, ModRevisionMax: 0, CreateRevisionMin: 0, CreateRevisionMax: 0 })
        {
            throw RpcErrors.RangeStreamFilters();
        }
    }

    public static void Check(PutRequest request)
    {
        RequireKey(request.Key);
        if (request.IgnoreValue && !request.Value.IsEmpty)
        {
            throw RpcErrors.ValueProvided();
        }

        if (request.IgnoreLease && request.Lease != 0)
        {
            throw RpcErrors.LeaseProvided();
        }
    }

    public static void Check(DeleteRangeRequest request) => RequireKey(request.Keys.Key);

    /// <param name="request">A transaction.</param>
    /// <param name="operationsMax">The limit for each of its lists (<c>--max-txn-ops</c>).</param>
    public static void Check(TxnRequest request, int operationsMax)
    {
        CheckLists(request, operationsMax);
        if (DuplicateKeyCheck.HasDuplicate(request))
        {
            throw RpcErrors.DuplicateKey();
        }

        CheckKeptFields(request, deletedFrom: default);
    }

    /// <summary>Refuses a put that keeps the value or the lease of a key which an earlier operation may have deleted.</summary>
    /// <remarks>The check for duplicates has refused all such deletes, except those without an upper bound.</remarks>
    /// <param name="operation">The next operation.</param>
    /// <param name="deletedFrom">The lowest key at which such a delete has begun before it; empty for none.</param>
    /// <returns>That key after the operation.</returns>
    private static ReadOnlyMemory<byte> CheckKeptFields(MvccRequest operation, ReadOnlyMemory<byte> deletedFrom) => operation switch
    {
        DeleteRangeRequest { Keys: { IsOpen: true } keys } => Lower(deletedFrom, keys.Key),
        PutRequest put when (put.IgnoreValue || put.IgnoreLease) && !deletedFrom.IsEmpty
            && put.Key.Span.SequenceCompareTo(deletedFrom.Span) >= 0 => throw RpcErrors.KeptFieldOfDeletedKey(),
        TxnRequest txn => Lower(
            txn.Success.Aggregate(deletedFrom, static (from, next) => CheckKeptFields(next, from)),
            txn.Failure.Aggregate(deletedFrom, static (from, next) => CheckKeptFields(next, from))),
        _ => deletedFrom,
    };

    private static ReadOnlyMemory<byte> Lower(ReadOnlyMemory<byte> one, ReadOnlyMemory<byte> other) =>
        other.IsEmpty || (!one.IsEmpty && one.Span.SequenceCompareTo(other.Span) <= 0) ? one : other;

    private static void CheckLists(TxnRequest request, int operationsMax)
    {
        var longest = Math.Max(request.Compares.Length, Math.Max(request.Success.Length, request.Failure.Length));
        if (longest > operationsMax)
        {
            throw RpcErrors.TooManyOperations();
        }

        foreach (var compare in request.Compares)
        {
            RequireKey(compare.Keys.Key);
        }

        foreach (var operation in request.Operations)
        {
            CheckOperation(operation, operationsMax - longest);
        }
    }

    private static void CheckOperation(MvccRequest operation, int operationsMax)
    {
        switch (operation)
        {
            case RangeRequest range:
                Check(range);
                break;
            case PutRequest put:
                Check(put);
                break;
            case DeleteRangeRequest delete:
                Check(delete);
                break;
            case TxnRequest nested:
                CheckLists(nested, operationsMax);
                break;
            default:
                throw RpcErrors.KeyNotFound(); // etcd's error for an empty operation.
        }
    }

    private static void RequireKey(ReadOnlyMemory<byte> key)
    {
        if (key.IsEmpty)
        {
            throw RpcErrors.EmptyKey();
        }
    }
}
