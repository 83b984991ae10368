using System.Collections.Immutable;
using Netcd.Raft.Wire;

namespace Netcd.Mvcc.Requests;

/// <summary>Reads the v3 API's requests about keys (etcdserverpb), as clients send them and the log has them.</summary>
public static class KeyRequestCodec
{
    public static RangeRequest DecodeRange(ReadOnlySpan<byte> data)
    {
        byte[] key = [], end = [];
        var request = new RangeRequest(Keys: default);
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    key = reader.Bytes().ToArray();
                    break;
                case 2:
                    end = reader.Bytes().ToArray();
                    break;
                case 3:
                    request = request with { Limit = (long)reader.Varint() };
                    break;
                case 4:
                    request = request with { Revision = (long)reader.Varint() };
                    break;
                case 5:
                    request = request with { Order = (SortOrder)reader.Varint() };
                    break;
                case 6:
                    request = request with { Target = (SortTarget)reader.Varint() };
                    break;
                case 8:
                    request = request with { KeysOnly = reader.Bool() };
                    break;
                case 9:
                    request = request with { CountOnly = reader.Bool() };
                    break;
                case 10:
                    request = request with { ModRevisionMin = (long)reader.Varint() };
                    break;
                case 11:
                    request = request with { ModRevisionMax = (long)reader.Varint() };
                    break;
                case 12:
                    request = request with { CreateRevisionMin = (long)reader.Varint() };
                    break;
                case 13:
                    request = request with { CreateRevisionMax = (long)reader.Varint() };
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return request with { Keys = new KeyRange(key, end) };
    }

    /// <remarks>Key and value are parts of <paramref name="data"/>, not copies.</remarks>
    public static PutRequest DecodePut(ReadOnlyMemory<byte> data)
    {
        ReadOnlyMemory<byte> key = default, value = default;
        var lease = 0L;
        bool withPrevious = false, keepsValue = false, keepsLease = false;
        var reader = new ProtoReader(data.Span);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    key = data[reader.Place()];
                    break;
                case 2:
                    value = data[reader.Place()];
                    break;
                case 3:
                    lease = (long)reader.Varint();
                    break;
                case 4:
                    withPrevious = reader.Bool();
                    break;
                case 5:
                    keepsValue = reader.Bool();
                    break;
                case 6:
                    keepsLease = reader.Bool();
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
            KeepsValue = keepsValue,
            KeepsLease = keepsLease,
        };
    }

    public static DeleteRangeRequest DecodeDeleteRange(ReadOnlySpan<byte> data)
    {
        byte[] key = [], end = [];
        var withPrevious = false;
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    key = reader.Bytes().ToArray();
                    break;
                case 2:
                    end = reader.Bytes().ToArray();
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

    public static TxnRequest DecodeTxn(ReadOnlySpan<byte> data)
    {
        var compares = ImmutableArray.CreateBuilder<Compare>();
        var success = ImmutableArray.CreateBuilder<KeyRequest>();
        var failure = ImmutableArray.CreateBuilder<KeyRequest>();
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    compares.Add(DecodeCompare(reader.Bytes()));
                    break;
                case 2:
                    AddOperation(success, reader.Bytes());
                    break;
                case 3:
                    AddOperation(failure, reader.Bytes());
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new TxnRequest(compares.ToImmutable(), success.ToImmutable(), failure.ToImmutable());
    }

    private static void AddOperation(ImmutableArray<KeyRequest>.Builder operations, ReadOnlySpan<byte> data)
    {
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    operations.Add(DecodeRange(reader.Bytes()));
                    break;
                case 2:
                    operations.Add(DecodePut(reader.Bytes().ToArray()));
                    break;
                case 3:
                    operations.Add(DecodeDeleteRange(reader.Bytes()));
                    break;
                case 4:
                    operations.Add(DecodeTxn(reader.Bytes()));
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }
    }

    private static Compare DecodeCompare(ReadOnlySpan<byte> data)
    {
        byte[] key = [], end = [], value = [];
        var (result, target, number, numberField) = (0ul, 0ul, 0L, 0);
        var reader = new ProtoReader(data);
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
                    key = reader.Bytes().ToArray();
                    break;
                case 4 or 5 or 6 or 8:
                    (numberField, number) = (reader.Field, (long)reader.Varint());
                    break;
                case 7:
                    value = reader.Bytes().ToArray();
                    break;
                case 64:
                    end = reader.Bytes().ToArray();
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
            Number = numberField == NumberFieldOf((CompareTarget)target) ? number : 0, // etcd: one for another target counts as none.
            Value = value,
        };
    }

    private static int NumberFieldOf(CompareTarget target) => target switch
    {
        CompareTarget.Version => 4,
        CompareTarget.CreateRevision => 5,
        CompareTarget.ModRevision => 6,
        CompareTarget.Lease => 8,
        _ => 0,
    };
}
