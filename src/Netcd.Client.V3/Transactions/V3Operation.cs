using System.ComponentModel;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Transactions;

/// <summary>A step of a transaction.</summary>
public sealed record V3Operation
{
    private V3Operation(RequestOp message) => Message = message;

    internal RequestOp Message { get; }

    /// <summary>The nested transaction, as it was when this step was made; null for other steps.</summary>
    internal V3Transaction? Transaction { get; private init; }

    /// <summary>Reads a key or a range. It sees the earlier steps of the transaction.</summary>
    public static V3Operation Get(V3KeyRange keys) => new(new RequestOp { RequestRange = new() { Key = keys.Key, RangeEnd = keys.End } });

    /// <summary>Writes a key, and attaches it to a lease unless <paramref name="leaseId"/> is zero.</summary>
    public static V3Operation Put(V3Bytes key, V3Bytes value, long leaseId = 0) =>
        new(new RequestOp { RequestPut = new() { Key = key.Bytes, Value = value.Bytes, Lease = leaseId } });

    /// <summary>Writes a key, and treats the number as a lease ID.</summary>
    [Obsolete(CompilerWarnings.NoTtl, DiagnosticId = CompilerWarnings.NoTtlId), EditorBrowsable(EditorBrowsableState.Never)]
    public static V3Operation Put(V3Bytes key, V3Bytes value, int number) => Put(key, value, leaseId: number);

    /// <summary>Deletes a key or a range.</summary>
    public static V3Operation Delete(V3KeyRange keys) =>
        new(new RequestOp { RequestDeleteRange = new() { Key = keys.Key, RangeEnd = keys.End } });

    /// <summary>Executes a nested transaction.</summary>
    public static V3Operation Nested(V3Transaction transaction) => new(new RequestOp { RequestTxn = transaction.ToRequest() })
    {
        Transaction = new V3Transaction()
            .If([.. transaction.Conditions]).Then([.. transaction.ThenOperations]).Else([.. transaction.ElseOperations]),
    };
}
