using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Transactions;

/// <summary>The result of one step of a transaction.</summary>
public sealed record V3OperationResult
{
    /// <summary>The entries that a get has read; empty for other steps.</summary>
    public IReadOnlyList<V3Entry> Entries { get; init; } = [];

    /// <summary>The number of keys that a delete has removed; zero for other steps.</summary>
    public long Deleted { get; init; }

    /// <summary>The result of a nested transaction; null for other steps.</summary>
    public V3TransactionResult? Nested { get; init; }

    internal static V3OperationResult Of(ResponseOp result, long revision) => new()
    {
        Entries = [.. result.ResponseRange?.Kvs.Select(V3Entry.Of) ?? []],
        Deleted = result.ResponseDeleteRange?.Deleted ?? 0,
        Nested = result.ResponseTxn is { } nested ? V3TransactionResult.Of(nested, revision) : null,
    };
}
