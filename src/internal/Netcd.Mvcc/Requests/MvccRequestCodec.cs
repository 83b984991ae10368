using System.Collections.Immutable;
using Netcd.Wire;

namespace Netcd.Mvcc.Requests;

/// <summary>Decodes v3 KV requests (etcdserverpb), from clients and from the log.</summary>
/// <remarks>Keys and values are slices of the input, not copies. Malformed input throws <see cref="WireFormatException"/>.</remarks>
public static class MvccRequestCodec
{
    /// <summary>How deep transactions may be nested. It bounds the stack; <c>--max-txn-ops</c> allows 128 levels by default.</summary>
    public const int TxnDepthMax = 512;

    public static RangeRequest DecodeRange(ReadOnlyMemory<byte> data)
    {
        ReadOnlyMemory<byte> key = default, end = default;
        Span<long> numbers = stackalloc long[14]; // By field number.
        var reader = new ProtoReader(data.Span);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    key = data[reader.BytesRange()];
                    break;
                case 2:
                    end = data[reader.BytesRange()];
                    break;
                case 7 when reader.WireType != 0: // Released logs may hold such an entry, and it was applied.
                case > 13:
                    reader.Skip();
                    break;
                default:
                    numbers[reader.Field] = (long)reader.Varint();
                    break;
            }
        }

        return new RangeRequest(new KeyRange(key, end))
        {
            Limit = numbers[3],
            Revision = numbers[4],
            Order = (SortOrder)numbers[5],
            Target = (SortTarget)numbers[6],
            IsSerializable = numbers[7] != 0,
            KeysOnly = numbers[8] != 0,
            CountOnly = numbers[9] != 0,
            ModRevisionMin = numbers[10],
            ModRevisionMax = numbers[11],
            CreateRevisionMin = numbers[12],
            CreateRevisionMax = numbers[13],
        };
    }

    public static PutRequest DecodePut(ReadOnlyMemory<byte> data)
    {
        ReadOnlyMemory<byte> key = default, value = default;
        var lease = 0L;
        bool withPrevious = false, ignoreValue = false, ignoreLease = false;
        var reader = new ProtoReader(data.Span);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    key = data[reader.BytesRange()];
                    break;
                case 2:
                    value = data[reader.BytesRange()];
                    break;
                case 3:
                    lease = (long)reader.Varint();
                    break;
                case 4:
                    withPrevious = reader.Bool();
                    break;
                case 5:
                    ignoreValue = reader.Bool();
                    break;
                case 6:
                    ignoreLease = reader.Bool();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new PutRequest
        {
            Key = key,
            Value = value,
            Lease = lease,
            WithPrevious = withPrevious,
            IgnoreValue = ignoreValue,
            IgnoreLease = ignoreLease,
        };
    }

    public static DeleteRangeRequest DecodeDeleteRange(ReadOnlyMemory<byte> data)
    {
        ReadOnlyMemory<byte> key = default, end = default;
        var withPrevious = false;
        var reader = new ProtoReader(data.Span);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    key = data[reader.BytesRange()];
                    break;
                case 2:
                    end = data[reader.BytesRange()];
                    break;
                case 3:
                    withPrevious = reader.Bool();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new DeleteRangeRequest(new KeyRange(key, end), withPrevious);
    }

    public static TxnRequest DecodeTxn(ReadOnlyMemory<byte> data) => DecodeTxn(data, depth: 0);

    private static TxnRequest DecodeTxn(ReadOnlyMemory<byte> data, int depth)
    {
        if (depth > TxnDepthMax)
        {
            throw new WireFormatException($"transactions are nested more than {TxnDepthMax} deep");
        }

        // Most transactions have one item in each list. A full builder hands over its array without a copy.
        var compares = ImmutableArray.CreateBuilder<Compare>(initialCapacity: 1);
        var success = ImmutableArray.CreateBuilder<MvccRequest>(initialCapacity: 1);
        var failure = ImmutableArray.CreateBuilder<MvccRequest>(initialCapacity: 1);
        var reader = new ProtoReader(data.Span);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    compares.Add(DecodeCompare(data[reader.BytesRange()]));
                    break;
                case 2:
                    success.Add(DecodeOperation(data[reader.BytesRange()], depth));
                    break;
                case 3:
                    failure.Add(DecodeOperation(data[reader.BytesRange()], depth));
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new TxnRequest(compares.DrainToImmutable(), success.DrainToImmutable(), failure.DrainToImmutable());
    }

    /// <summary>Decodes a <c>RequestOp</c>. As in any oneof, the last field wins.</summary>
    private static MvccRequest DecodeOperation(ReadOnlyMemory<byte> data, int depth)
    {
        MvccRequest operation = EmptyRequest.Instance;
        var reader = new ProtoReader(data.Span);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    operation = DecodeRange(data[reader.BytesRange()]);
                    break;
                case 2:
                    operation = DecodePut(data[reader.BytesRange()]);
                    break;
                case 3:
                    operation = DecodeDeleteRange(data[reader.BytesRange()]);
                    break;
                case 4:
                    operation = DecodeTxn(data[reader.BytesRange()], depth + 1);
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return operation;
    }

    private static Compare DecodeCompare(ReadOnlyMemory<byte> data)
    {
        ReadOnlyMemory<byte> key = default, end = default, value = default;
        var (result, target, number, numberField) = (0ul, 0ul, 0L, 0);
        var reader = new ProtoReader(data.Span);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    result = reader.Varint();
                    break;
                case 2:
                    target = reader.Varint();
                    break;
                case 3:
                    key = data[reader.BytesRange()];
                    break;
                case 4 or 5 or 6 or 8:
                    (numberField, number, value) = (reader.Field, (long)reader.Varint(), default);
                    break;
                case 7:
                    (numberField, value) = (0, data[reader.BytesRange()]);
                    break;
                case 64:
                    end = data[reader.BytesRange()];
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new Compare
        {
            Keys = new KeyRange(key, end),
            Target = (CompareTarget)target,
            Result = (CompareResult)result,
            Number = numberField == NumberFieldOf((CompareTarget)target) ? number : 0, // etcd ignores the operand of another target.
            Value = value,
        };
    }

    /// <summary>Returns the field of a compare's numeric operand, or 0 if the target has none.</summary>
    internal static int NumberFieldOf(CompareTarget target) => target switch
    {
        CompareTarget.Version => 4,
        CompareTarget.CreateRevision => 5,
        CompareTarget.ModRevision => 6,
        CompareTarget.Lease => 8,
        _ => 0,
    };
}
