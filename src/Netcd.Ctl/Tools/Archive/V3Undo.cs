using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Mvcc;
using KeyRange = Netcd.Mvcc.Requests.KeyRange;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>Compares the v3 keys of a cluster with those of a moment, page by page, and writes the difference.</summary>
internal sealed class V3Undo(NetcdV3Client client, MvccReader archived, UndoReport report)
{
    private const int PageKeys = 1000;
    private const int BatchKeys = 50; // Servers allow 128 operations in a transaction by default, nested ones included.
    private const int BatchBytes = 256 * 1024;

    private readonly List<(KeyValue? Present, KeyValue? Wanted)> _batch = [];
    private readonly Dictionary<long, long> _leases = [];
    private long _batchBytes;

    public async Task<long> ReadRevisionAsync(byte[] key) =>
        (await client.Keys.RangeAsync(new() { Key = ByteString.CopyFrom(key), CountOnly = true })).Header.Revision;

    public async Task RunAsync(byte[] prefix, ulong clusterId)
    {
        var range = V3KeyRange.Prefix(prefix);
        using var wanted = ReadArchived(range).GetEnumerator();
        var (hasWanted, isFirst) = (wanted.MoveNext(), true);
        await foreach (var page in client.Keys.RangePagesAsync(new() { Key = range.Key, RangeEnd = range.End }))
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
                    await AddAsync(present: null, wanted.Current);
                }

                var isKept = hasWanted && wanted.Current.Key == present.Key;
                await AddAsync(present, isKept ? wanted.Current : null);
                hasWanted = isKept ? wanted.MoveNext() : hasWanted;
            }
        }

        for (; hasWanted; hasWanted = wanted.MoveNext())
        {
            await AddAsync(present: null, wanted.Current);
        }

        await FlushAsync();
    }

    private IEnumerable<KeyValue> ReadArchived(V3KeyRange range)
    {
        for (var from = range.Key.Memory; ;)
        {
            var page = (V3Result.Found)archived.Range(new(new KeyRange(from, range.End.Memory)) { Limit = PageKeys });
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

    private async Task AddAsync(KeyValue? present, KeyValue? wanted)
    {
        // A lease that has ended is replaced, so its ID does not count.
        if (present is not null && wanted is not null && present.Value == wanted.Value && (present.Lease == 0) == (wanted.Lease == 0))
        {
            return;
        }

        var bytes = (wanted ?? present)?.CalculateSize() ?? 0;
        if (_batch.Count == BatchKeys || _batchBytes + bytes > BatchBytes)
        {
            await FlushAsync();
        }

        _batch.Add((present, wanted));
        _batchBytes += bytes;
    }

    /// <summary>Each key has a nested transaction, so that one that has changed does not hold back the others.</summary>
    private async Task FlushAsync()
    {
        var txn = new TxnRequest();
        foreach (var (present, wanted) in report.IsDryRun ? [] : _batch)
        {
            var key = KeyOf(present, wanted);
            var unchanged = new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = present?.ModRevision ?? 0 };
            RequestOp write = wanted is null
                ? new() { RequestDeleteRange = new() { Key = key } }
                : new() { RequestPut = new() { Key = key, Value = wanted.Value, Lease = await FindLeaseAsync(wanted.Lease) } };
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
    private async Task<long> FindLeaseAsync(long lease)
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
