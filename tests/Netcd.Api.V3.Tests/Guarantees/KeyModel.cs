using Google.Protobuf;
using Netcd.Api.V3.Messages;

namespace Netcd.Api.V3.Tests.Guarantees;

/// <summary>What the guarantees for keys say that a request returns. It keeps all keys of every revision, and knows no header.</summary>
internal sealed class KeyModel(HashSet<long> leases)
{
    private readonly List<KeyValue[]> _byRevision = [[], []];

    // The request in progress.
    private readonly List<Event> _changes = [];
    private readonly List<DeleteRangeRequest> _boundedDeletes = [];
    private KeyValue[] _keys = [];
    private bool _isRefused;

    public long Revision => _byRevision.Count - 1;

    public long Compacted { get; private set; } = -1;

    /// <summary>All changes in order, each with the pair that its key had at the revision before.</summary>
    public List<Event> Events { get; } = [];

    public static bool Covers(ByteString first, ByteString end, ByteString key) =>
        end.IsEmpty ? key == first : Order(key, first) >= 0 && (end is [0] || Order(key, end) < 0);

    /// <summary>Whether a put meets another write in any branch. Only then may a transaction be refused for a duplicate.</summary>
    public static bool NamesKeyTwice(TxnRequest txn)
    {
        var all = DrawnRequests.OperationsOf(txn).ToList();
        return all.Exists(one => one.RequestPut is { } put && all.Count(other => other.RequestPut?.Key == put.Key
            || (other.RequestDeleteRange is { } delete && Covers(delete.Key, delete.RangeEnd, put.Key))) > 1);
    }

    /// <summary>Returns the response; null if the request must be refused. It then changes nothing.</summary>
    public IMessage? Execute(IMessage request)
    {
        _keys = _byRevision[^1];
        _changes.Clear();
        _boundedDeletes.Clear();
        _isRefused = false;
        var response = !IsWellFormed(request) ? null : request switch
        {
            RangeRequest range => Read(range),
            PutRequest put => Put(put),
            DeleteRangeRequest delete => Delete(delete, isNested: false),
            TxnRequest txn => Run(txn, isNested: false),
            LeaseGrantRequest grant => leases.Add(grant.ID) ? new LeaseGrantResponse { ID = grant.ID, TTL = grant.TTL } : null,
            LeaseRevokeRequest revoke => Revoke(revoke.ID),
            _ => (IMessage?)Compact(((CompactionRequest)request).Revision),
        };
        if (!_isRefused && _changes.Count > 0)
        {
            _byRevision.Add(_keys);
            Events.AddRange(_changes);
        }

        return _isRefused ? null : response;
    }

    private static int Order(ByteString one, ByteString other) => one.Span.SequenceCompareTo(other.Span);

    private static bool IsWithin(long revision, long min, long max) => (min == 0 || revision >= min) && (max == 0 || revision <= max);

    private static bool IsWellFormed(IMessage? request) => request switch
    {
        RangeRequest range => !range.Key.IsEmpty,
        DeleteRangeRequest delete => !delete.Key.IsEmpty,
        PutRequest put => !put.Key.IsEmpty && (!put.IgnoreValue || put.Value.IsEmpty) && (!put.IgnoreLease || put.Lease == 0),
        TxnRequest txn => txn.Compare.All(static one => !one.Key.IsEmpty) && txn.Success.Concat(txn.Failure).All(IsWellFormed),
        RequestOp step => IsWellFormed(step.RequestRange ?? step.RequestPut ?? step.RequestDeleteRange ?? (IMessage)step.RequestTxn),
        _ => request is not null,
    };

    private RangeResponse Read(RangeRequest range)
    {
        _isRefused |= range.Revision > Revision || (range.Revision > 0 && range.Revision < Compacted);
        var then = range.Revision <= 0 || _isRefused ? _keys : _byRevision[(int)range.Revision];
        var all = Array.FindAll(then, pair => Covers(range.Key, range.RangeEnd, pair.Key));
        var sign = range.SortOrder == RangeRequest.Types.SortOrder.Descend ? -1 : 1;
        var sorted = all.Where(pair => !range.CountOnly && IsWithin(pair.ModRevision, range.MinModRevision, range.MaxModRevision)
                && IsWithin(pair.CreateRevision, range.MinCreateRevision, range.MaxCreateRevision))
            .Order(Comparer<KeyValue>.Create((one, other) => sign * range.SortTarget switch
            {
                RangeRequest.Types.SortTarget.Key => Order(one.Key, other.Key),
                RangeRequest.Types.SortTarget.Version => one.Version.CompareTo(other.Version),
                RangeRequest.Types.SortTarget.Create => one.CreateRevision.CompareTo(other.CreateRevision),
                RangeRequest.Types.SortTarget.Mod => one.ModRevision.CompareTo(other.ModRevision),
                _ => Order(one.Value, other.Value),
            }))
            .Select(pair => range.KeysOnly ? new KeyValue(pair) { Value = ByteString.Empty } : pair).ToList();
        var limit = range.Limit > 0 ? int.CreateSaturating(range.Limit) : int.MaxValue;
        return new RangeResponse { Kvs = { sorted.Take(limit) }, More = sorted.Count > limit, Count = all.Length };
    }

    private PutResponse Put(PutRequest put)
    {
        var old = Array.Find(_keys, pair => pair.Key == put.Key);
        _isRefused |= (old is null && (put.IgnoreValue || put.IgnoreLease)) || (put.Lease != 0 && !leases.Contains(put.Lease));
        _isRefused |= WasPut(put.Key, ByteString.Empty) || _boundedDeletes.Exists(delete => Covers(delete.Key, delete.RangeEnd, put.Key));
        var next = new KeyValue(old ?? new() { Key = put.Key, CreateRevision = Revision + 1 }) { ModRevision = Revision + 1 };
        next.Version++;
        next.Value = put.IgnoreValue ? next.Value : put.Value;
        next.Lease = put.IgnoreLease ? next.Lease : put.Lease;
        _keys = [.. _keys.Where(pair => pair != old).Append(next).OrderBy(static pair => pair.Key, Comparer<ByteString>.Create(Order))];
        _changes.Add(new Event { Kv = next, PrevKv = old });
        return new PutResponse { PrevKv = put.PrevKv ? old : null };
    }

    private DeleteRangeResponse Delete(DeleteRangeRequest delete, bool isNested)
    {
        // The exceptions of guarantee 11: an open range, and a nested delete after the put.
        if (delete.RangeEnd is not [0])
        {
            _boundedDeletes.Add(delete);
            _isRefused |= !isNested && WasPut(delete.Key, delete.RangeEnd);
        }

        var removed = Remove(pair => Covers(delete.Key, delete.RangeEnd, pair.Key));
        return new DeleteRangeResponse { Deleted = removed.Length, PrevKvs = { delete.PrevKv ? removed : [] } };
    }

    private bool WasPut(ByteString first, ByteString end) =>
        _changes.Exists(change => change.Type == Event.Types.EventType.Put && Covers(first, end, change.Kv.Key));

    private KeyValue[] Remove(Predicate<KeyValue> isRemoved)
    {
        var removed = Array.FindAll(_keys, isRemoved);
        _keys = [.. _keys.Except(removed)];
        _changes.AddRange(removed.Select(pair => new Event
        {
            Type = Event.Types.EventType.Delete,
            Kv = new() { Key = pair.Key, ModRevision = Revision + 1 },
            PrevKv = Array.Find(_byRevision[^1], before => before.Key == pair.Key),
        }));
        return removed;
    }

    private TxnResponse Run(TxnRequest txn, bool isNested)
    {
        var response = new TxnResponse { Succeeded = txn.Compare.All(IsTrue) };
        response.Responses.AddRange((response.Succeeded ? txn.Success : txn.Failure).Select(step => step switch
        {
            { RequestRange: { } range } => new ResponseOp { ResponseRange = Read(range) },
            { RequestPut: { } put } => new ResponseOp { ResponsePut = Put(put) },
            { RequestDeleteRange: { } delete } => new ResponseOp { ResponseDeleteRange = Delete(delete, isNested) },
            _ => new ResponseOp { ResponseTxn = Run(step.RequestTxn, isNested: true) },
        }));
        return response;
    }

    /// <summary>A comparison sees the keys from before the request. A missing key has zeros, and no value.</summary>
    private bool IsTrue(Compare compare) => _byRevision[^1].Where(pair => Covers(compare.Key, compare.RangeEnd, pair.Key))
        .DefaultIfEmpty(new KeyValue())
        .Select(pair => compare.Target switch
        {
            Compare.Types.CompareTarget.Version => pair.Version.CompareTo(compare.Version),
            Compare.Types.CompareTarget.Create => pair.CreateRevision.CompareTo(compare.CreateRevision),
            Compare.Types.CompareTarget.Mod => pair.ModRevision.CompareTo(compare.ModRevision),
            Compare.Types.CompareTarget.Lease => pair.Lease.CompareTo(compare.Lease),
            _ => pair.Version == 0 ? default(int?) : Order(pair.Value, compare.Value),
        })
        .All(order => compare.Result switch
        {
            Compare.Types.CompareResult.Equal => order == 0,
            Compare.Types.CompareResult.Greater => order > 0,
            Compare.Types.CompareResult.Less => order < 0,
            _ => order is < 0 or > 0,
        });

    private LeaseRevokeResponse Revoke(long lease)
    {
        _isRefused = !leases.Remove(lease);
        Remove(pair => pair.Lease == lease);
        return new LeaseRevokeResponse();
    }

    private CompactionResponse Compact(long revision)
    {
        _isRefused = revision <= Compacted || revision > Revision;
        Compacted = _isRefused ? Compacted : revision;
        return new CompactionResponse();
    }
}
