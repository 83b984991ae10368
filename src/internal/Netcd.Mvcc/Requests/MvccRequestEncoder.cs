using System.Collections.Immutable;
using System.Diagnostics;
using Netcd.Wire;

namespace Netcd.Mvcc.Requests;

/// <summary>Encodes a KV request as etcd does for its log: fields in order, each once, without defaults and unknown fields.</summary>
/// <remarks>It writes from the end, so the length of a nested message is known when its tag is due. That keeps the time linear.</remarks>
internal ref struct MvccRequestEncoder
{
    private readonly Span<byte> _output; // Empty while it only measures.
    private int _length;

    private MvccRequestEncoder(Span<byte> output) => _output = output;

    /// <summary>Returns the length of the encoded request.</summary>
    public static int Measure(MvccRequest request) => Encode(request, output: default);

    /// <summary>Fills <paramref name="output"/>, whose length comes from <see cref="Measure"/>, and returns that length.</summary>
    public static int Encode(MvccRequest request, Span<byte> output)
    {
        var encoder = new MvccRequestEncoder(output);
        encoder.Request(request);
        return encoder._length;
    }

    /// <returns>The request's field in a <c>RequestOp</c>.</returns>
    private int Request(MvccRequest request) => request switch
    {
        RangeRequest range => Range(range),
        PutRequest put => Put(put),
        DeleteRangeRequest delete => Delete(delete),
        TxnRequest txn => Txn(txn),
        EmptyRequest => throw new UnreachableException("An empty operation has no encoding."),
    };

    private int Put(PutRequest put)
    {
        Bool(field: 6, put.IgnoreLease);
        Bool(field: 5, put.IgnoreValue);
        Bool(field: 4, put.WithPrevious);
        Number(field: 3, put.Lease);
        Bytes(field: 2, put.Value.Span);
        Bytes(field: 1, put.Key.Span);
        return 2;
    }

    private int Delete(DeleteRangeRequest delete)
    {
        Bool(field: 3, delete.WithPrevious);
        Keys(delete.Keys);
        return 3;
    }

    private int Txn(TxnRequest txn)
    {
        Operations(field: 3, txn.Failure);
        Operations(field: 2, txn.Success);
        Compares(txn.Compares);
        return 4;
    }

    private int Range(RangeRequest range)
    {
        Number(field: 13, range.CreateRevisionMax);
        Number(field: 12, range.CreateRevisionMin);
        Number(field: 11, range.ModRevisionMax);
        Number(field: 10, range.ModRevisionMin);
        Bool(field: 9, range.CountOnly);
        Bool(field: 8, range.KeysOnly);
        Bool(field: 7, range.IsSerializable);
        Number(field: 6, (long)range.Target);
        Number(field: 5, (long)range.Order);
        Number(field: 4, range.Revision);
        Number(field: 3, range.Limit);
        Keys(range.Keys);
        return 1;
    }

    private void Operations(int field, ImmutableArray<MvccRequest> operations)
    {
        for (var i = operations.Length - 1; i >= 0; i--)
        {
            var start = _length;
            if (operations[i] is not EmptyRequest)
            {
                Close(Request(operations[i]), start);
            }

            Close(field, start);
        }
    }

    private void Compares(ImmutableArray<Compare> compares)
    {
        for (var i = compares.Length - 1; i >= 0; i--)
        {
            var (compare, start) = (compares[i], _length);
            Bytes(field: 64, compare.Keys.End.Span);
            Operand(compare);
            Bytes(field: 3, compare.Keys.Key.Span);
            Number(field: 2, (long)compare.Target);
            Number(field: 1, (long)compare.Result);
            Close(field: 1, start);
        }
    }

    /// <summary>The operand is a member of a oneof, so a zero or an empty value is written too.</summary>
    private void Operand(Compare compare)
    {
        if (compare.Target == CompareTarget.Value)
        {
            var start = _length;
            Prepend(compare.Value.Span);
            Close(field: 7, start);
        }
        else if (MvccRequestCodec.NumberFieldOf(compare.Target) is > 0 and var field)
        {
            Varint((ulong)compare.Number);
            Varint((ulong)field << 3);
        }
    }

    private void Keys(KeyRange keys)
    {
        Bytes(field: 2, keys.End.Span);
        Bytes(field: 1, keys.Key.Span);
    }

    private void Bool(int field, bool value) => Number(field, value ? 1 : 0);

    private void Number(int field, long value)
    {
        if (value != 0)
        {
            Varint((ulong)value);
            Varint((ulong)field << 3);
        }
    }

    private void Bytes(int field, ReadOnlySpan<byte> value)
    {
        if (!value.IsEmpty)
        {
            var start = _length;
            Prepend(value);
            Close(field, start);
        }
    }

    /// <summary>Makes a length-delimited field of everything written since <paramref name="start"/>.</summary>
    private void Close(int field, int start)
    {
        Varint((ulong)(_length - start));
        Varint(((ulong)field << 3) | 2);
    }

    private void Varint(ulong value)
    {
        _length += ProtoWriter.VarintBytes(value);
        if (!_output.IsEmpty)
        {
            ProtoWriter.PutVarint(_output[^_length..], value);
        }
    }

    private void Prepend(ReadOnlySpan<byte> bytes)
    {
        _length += bytes.Length;
        if (!_output.IsEmpty)
        {
            bytes.CopyTo(_output[^_length..]);
        }
    }
}
