using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Tests.Guarantees;

namespace Netcd.Conformance.V3.Tests.SideBySide;

/// <summary>Generates random requests on a few keys, so that they conflict.</summary>
/// <remarks>Ranges sort by key only: with other sort targets, etcd's order of ties is nondeterministic.</remarks>
internal sealed class RandomGrpcRequests(int seed)
{
    private const string Names = "abcdefgh";

    private readonly Random _random = new(seed);
    private long _revision = 1; // Approximates the current revision, for requests that specify one.
    private ByteString _lastKey = ByteString.Empty;

    /// <summary>Whether a range may end before its key.</summary>
    public bool HasInvertedRanges { get; init; } = true;

    public bool IsNextAsJson => _random.Next(2) == 0;

    public IMessage Next()
    {
        _revision++;
        return _random.Next(24) switch
        {
            < 7 => Put(),
            < 12 => Range(),
            < 15 => Delete(),
            < 19 => Txn(depth: 0),
            19 => new CompactionRequest { Revision = Revision() },
            20 => new LeaseGrantRequest { ID = Lease(), TTL = 3600 },
            21 => new LeaseRevokeRequest { ID = Lease() },
            22 => new LeaseLeasesRequest(),
            _ => new AlarmRequest(),
        };
    }

    private bool Sometimes() => _random.Next(5) == 0;

    private long Revision() => Math.Max(0, _revision - _random.Next(60) + 2);

    private long Lease() => 1 + _random.Next(3);

    private ByteString Key() => _lastKey = _random.Next(40) == 0 ? ByteString.Empty : Text($"{Names[_random.Next(Names.Length)]}");

    private ByteString RangeEnd() => _random.Next(4) switch
    {
        0 => ByteString.CopyFrom(0),
        1 => Text($"{Names[_random.Next(HasInvertedRanges || _lastKey.IsEmpty ? 0 : _lastKey[0] - 'a', Names.Length)]}x"),
        _ => ByteString.Empty,
    };

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    private PutRequest Put() => new()
    {
        Key = Key(),
        Value = Sometimes() ? ByteString.Empty : Text($"<{_random.Next(100)}>"),
        PrevKv = Sometimes(),
        IgnoreValue = Sometimes(),
        IgnoreLease = Sometimes(),
        Lease = Sometimes() ? Lease() : 0,
    };

    private RangeRequest Range() => new()
    {
        Key = Key(),
        RangeEnd = RangeEnd(),
        Limit = Sometimes() ? _random.Next(4) : 0,
        Revision = Sometimes() ? Revision() : 0,
        SortOrder = (RangeRequest.Types.SortOrder)_random.Next(3),
        Serializable = Sometimes(),
        KeysOnly = Sometimes(),
        CountOnly = Sometimes(),
        MinModRevision = Sometimes() ? Revision() : 0,
        MaxCreateRevision = Sometimes() ? Revision() : 0,
    };

    private DeleteRangeRequest Delete() => new() { Key = Key(), RangeEnd = RangeEnd(), PrevKv = Sometimes() };

    private TxnRequest Txn(int depth)
    {
        var txn = new TxnRequest();
        txn.Compare.AddRange(Several(Compare));
        txn.Success.AddRange(Several(() => Operation(depth)));
        txn.Failure.AddRange(Several(() => Operation(depth)));

        // netcd refuses a put that keeps a field of a key which its transaction has deleted.
        var afterDelete = DrawnRequests.OperationsOf(txn).SkipWhile(static step => step.RequestDeleteRange?.RangeEnd is not [0]);
        foreach (var put in afterDelete.Select(static step => step.RequestPut).OfType<PutRequest>())
        {
            put.IgnoreValue = put.IgnoreLease = false;
        }

        return txn;
    }

    private List<T> Several<T>(Func<T> create) => Enumerable.Range(0, _random.Next(4)).Select(_ => create()).ToList();

    private RequestOp Operation(int depth) => _random.Next(depth < 2 ? 8 : 7) switch
    {
        < 3 => new RequestOp { RequestPut = Put() },
        < 5 => new RequestOp { RequestRange = Range() },
        < 7 => new RequestOp { RequestDeleteRange = Delete() },
        _ => new RequestOp { RequestTxn = Txn(depth + 1) },
    };

    private Compare Compare()
    {
        var compare = new Compare
        {
            Key = Key(),
            RangeEnd = Sometimes() ? RangeEnd() : ByteString.Empty,
            Result = (Compare.Types.CompareResult)_random.Next(4),
            Target = (Compare.Types.CompareTarget)_random.Next(5),
        };
        switch (compare.Target)
        {
            case Api.V3.Messages.Compare.Types.CompareTarget.Version:
                compare.Version = _random.Next(3);
                break;
            case Api.V3.Messages.Compare.Types.CompareTarget.Create:
                compare.CreateRevision = Revision();
                break;
            case Api.V3.Messages.Compare.Types.CompareTarget.Mod:
                compare.ModRevision = Revision();
                break;
            case Api.V3.Messages.Compare.Types.CompareTarget.Value:
                compare.Value = Text($"<{_random.Next(100)}>");
                break;
            default:
                compare.Lease = _random.Next(4);
                break;
        }

        return compare;
    }
}
