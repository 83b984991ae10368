using Google.Protobuf;
using Netcd.Client.V3.Concurrency;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Transactions;
using Netcd.Client.V3.Watching;

namespace Netcd.Client.V3.Namespaces;

/// <summary>Adds a prefix to the keys of requests, and strips it from those of results. Immutable.</summary>
/// <remarks>An empty key or name stays empty, so that it is refused as it is outside a namespace.</remarks>
internal sealed class KeyNamespace(string prefix)
{
    private readonly V3KeyRange _all = V3KeyRange.Prefix(prefix);

    public string AddToName(string name) => string.IsNullOrEmpty(name) ? name : prefix + name;

    public V3Bytes Add(V3Bytes key) => key.Length == 0 ? key : UnsafeByteOperations.UnsafeWrap((byte[])[.. _all.Key.Span, .. key.Span]);

    public V3KeyRange Add(V3KeyRange range) =>
        new(Add((V3Bytes)range.Key).Bytes, range.End.Span is [0] ? _all.End : Add((V3Bytes)range.End).Bytes);

    public V3Transaction Add(V3Transaction transaction) => new V3Transaction()
        .If([.. transaction.Conditions.Select(Add)])
        .Then([.. transaction.ThenOperations.Select(Add)])
        .Else([.. transaction.ElseOperations.Select(Add)]);

    public V3Bytes Strip(V3Bytes key) => UnsafeByteOperations.UnsafeWrap(key.Memory[_all.Key.Length..]);

    public V3Entry Strip(V3Entry entry) => entry with { Key = Strip(entry.Key) };

    public V3Leader? Strip(V3Leader? leader) => leader is null ? null : leader with { Key = Strip(leader.Key) };

    public V3Change Strip(V3Change change) =>
        change with { Entry = Strip(change.Entry), Previous = change.Previous is { } previous ? Strip(previous) : null };

    public V3TransactionResult Strip(V3TransactionResult result) => result with { Results = [.. result.Results.Select(Strip)] };

    private V3OperationResult Strip(V3OperationResult result) =>
        result with { Entries = [.. result.Entries.Select(Strip)], Nested = result.Nested is { } nested ? Strip(nested) : null };

    private V3Condition Add(V3Condition condition)
    {
        if (condition.HasFullKey)
        {
            return condition;
        }

        var compare = condition.Message.Clone();
        (compare.Key, compare.RangeEnd) = Add(new V3KeyRange(compare.Key, compare.RangeEnd));
        return condition with { Message = compare };
    }

    private V3Operation Add(V3Operation operation)
    {
        if (operation.Transaction is { } nested)
        {
            return V3Operation.Nested(Add(nested));
        }

        return operation.Message switch
        {
            { RequestPut: { } put } => V3Operation.Put(Add((V3Bytes)put.Key), put.Value, put.Lease),
            { RequestRange: { } get } => V3Operation.Get(Add(new V3KeyRange(get.Key, get.RangeEnd))),
            { RequestDeleteRange: var delete } => V3Operation.Delete(Add(new V3KeyRange(delete.Key, delete.RangeEnd))),
        };
    }
}
