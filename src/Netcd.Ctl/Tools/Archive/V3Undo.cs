using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Mvcc;
using KeyRange = Netcd.Mvcc.Requests.KeyRange;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>Compares the v3 keys of a cluster with those of a moment, page by page, and writes the difference.</summary>
internal sealed class V3Undo(NetcdV3Client client, byte[] prefix, UndoReport report)
{
    private const int PageKeys = 1000;
    private const int BatchKeys = 50; // Servers allow 128 operations in a transaction by default, nested ones included.
    private const int BatchBytes = 256 * 1024;

    private readonly List<(KeyValue? Present, KeyValue? Wanted)> _batch = [];
    private readonly Dictionary<long, long> _leases = [];
    private readonly V3KeyRange _range = V3KeyRange.Prefix(prefix);
    private readonly Dictionary<ByteString, long> _startRevisions = [];
    private long _batchBytes;

    /// <summary>Reads the revisions that the keys must still have when they are written. Returns that of the cluster.</summary>
    public async Task<long> ReadStartAsync()
    {
        long? revision = null;
        await foreach (var page in client.Keys.RangePagesAsync(new() { Key = _range.Key, RangeEnd = _range.End, KeysOnly = true }))
        {
            revision ??= page.Header.Revision;
            foreach (var pair in page.Kvs)
            {
                _startRevisions[pair.Key] = pair.ModRevision;
            }
        }

        return revision ?? 0;
    }

    public async Task RunAsync(MvccReader archived, ulong clusterId)
    {
        using var wanted = ReadArchived(archived).GetEnumerator();
        var (hasWanted, isFirst) = (wanted.MoveNext(), true);
        await foreach (var page in client.Keys.RangePagesAsync(new() { Key = _range.Key, RangeEnd = _range.End }))
        {
            if (isFirst && page.Header.ClusterId != clusterId)
            {
                report.Note($"The backup is of cluster {clusterId:x}, and the endpoints are of cluster {page.Header.ClusterId:x}.");
            }

            isFirst = false;
            foreach (var present in page.Kvs)
            {
                for (; hasWanted && wanted.Current.Key.Span.SequenceCompareTo(present.Key.Span) < 0; hasWanted = wanted.MoveNext())
                {
                    await AddAsync(archived, present: null, wanted.Current);
                }

                var isKept = hasWanted && wanted.Current.Key == present.Key;
                await AddAsync(archived, present, isKept ? wanted.Current : null);
                hasWanted = isKept ? wanted.MoveNext() : hasWanted;
            }
        }

        for (; hasWanted; hasWanted = wanted.MoveNext())
        {
            await AddAsync(archived, present: null, wanted.Current);
        }

        await FlushAsync(archived);
    }

    private IEnumerable<KeyValue> ReadArchived(MvccReader archived)
    {
        for (var from = _range.Key.Memory; ;)
        {
            var page = (V3Result.Found)archived.Range(new(new KeyRange(from, _range.End.Memory)) { Limit = PageKeys });
            foreach (var record in page.Keys)
            {
                yield return KeyValue.Parser.ParseFrom(record.ReadStored());
            }

            if (!page.HasMore)
            {
                yield break;
            }

            from = (byte[])[.. page.Keys[^1].Key, 0];
        }
    }

    private async Task AddAsync(MvccReader archived, KeyValue? present, KeyValue? wanted)
    {
        // A lease that has ended is replaced, so its ID does not count.
        if (present is not null && wanted is not null && present.Value == wanted.Value && (present.Lease == 0) == (wanted.Lease == 0))
        {
            return;
        }

        var bytes = (wanted ?? present)?.CalculateSize() ?? 0;
        if (_batch.Count == BatchKeys || _batchBytes + bytes > BatchBytes)
        {
            await FlushAsync(archived);
        }

        _batch.Add((present, wanted));
        _batchBytes += bytes;
    }

    /// <summary>Each key has a nested transaction, so that one that has changed does not hold back the others.</summary>
    private async Task FlushAsync(MvccReader archived)
    {
        var txn = new TxnRequest();
        foreach (var (present, wanted) in report.IsDryRun ? [] : _batch)
        {
            var key = KeyOf(present, wanted);
            var revision = _startRevisions.GetValueOrDefault(key);
            var unchanged = new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = revision };
            RequestOp write = wanted is null
                ? new() { RequestDeleteRange = new() { Key = key } }
                : new() { RequestPut = new() { Key = key, Value = wanted.Value, Lease = await FindLeaseAsync(archived, wanted.Lease) } };
            txn.Success.Add(new RequestOp { RequestTxn = new() { Compare = { unchanged }, Success = { write } } });
        }

        var results = txn.Success.Count > 0 ? (await client.Keys.TxnAsync(txn)).Responses : null;
        foreach (var (position, (present, wanted)) in _batch.Index())
        {
            report.Add(
                ArgumentBytes.Decode(KeyOf(present, wanted).Span), present?.Value.ToByteArray(), wanted?.Value.ToByteArray(),
                isConflict: results?[position].ResponseTxn.Succeeded == false);
        }

        _batch.Clear();
        _batchBytes = 0;
    }

    private static ByteString KeyOf(KeyValue? present, KeyValue? wanted) => (wanted ?? present)!.Key; // One of them exists.

    /// <summary>Returns the lease itself if it lives. Otherwise a new one with its TTL, so that the key still expires.</summary>
    private async Task<long> FindLeaseAsync(MvccReader archived, long lease)
    {
        if (lease != 0 && !_leases.ContainsKey(lease))
        {
            _leases[lease] = (await client.Leases.TimeToLiveAsync(new() { ID = lease })).TTL > 0
                ? lease
                : (await client.Leases.GrantAsync(new() { TTL = archived.Leases.TryFind(lease, out var old) ? old.TtlSeconds : 1 })).ID;
        }

        return _leases.GetValueOrDefault(lease);
    }
}
