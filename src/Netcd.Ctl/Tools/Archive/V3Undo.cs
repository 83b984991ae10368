using Google.Protobuf;
using Grpc.Core;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Mvcc;
using KeyRange = Netcd.Mvcc.Requests.KeyRange;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>Compares the v3 keys of a cluster with those of a point in time, page by page, and writes the difference.</summary>
internal sealed class V3Undo(NetcdV3Client client, byte[] prefix, UndoReport report, TimeProvider clock)
{
    public const int BatchKeys = 50; // Servers allow 128 operations in a transaction by default, nested ones included.

    private const int PageKeys = 1000;
    private const int BatchBytes = 256 * 1024;
    private const int AttemptsMax = 5;

    private readonly List<(KeyValue? Present, KeyValue? Wanted)> _batch = [];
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

    public async Task RunAsync(MvccReader archived)
    {
        await using var leases = new UndoLeases(client, archived, clock);
        using var wanted = ReadArchived(archived).GetEnumerator();
        var hasWanted = wanted.MoveNext();
        await foreach (var page in client.Keys.RangePagesAsync(new() { Key = _range.Key, RangeEnd = _range.End }))
        {
            foreach (var present in page.Kvs)
            {
                for (; hasWanted && wanted.Current.Key.Span.SequenceCompareTo(present.Key.Span) < 0; hasWanted = wanted.MoveNext())
                {
                    await AddAsync(leases, present: null, wanted.Current);
                }

                var isKept = hasWanted && wanted.Current.Key == present.Key;
                await AddAsync(leases, present, isKept ? wanted.Current : null);
                hasWanted = isKept ? wanted.MoveNext() : hasWanted;
            }
        }

        for (; hasWanted; hasWanted = wanted.MoveNext())
        {
            await AddAsync(leases, present: null, wanted.Current);
        }

        await FlushAsync(leases);
        await leases.FinishAsync();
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

    private async Task AddAsync(UndoLeases leases, KeyValue? present, KeyValue? wanted)
    {
        if (present is not null && wanted is not null && present.Value == wanted.Value
            && await leases.IsAsWantedAsync(present.Lease, wanted.Lease))
        {
            return;
        }

        var bytes = (wanted ?? present)?.CalculateSize() ?? 0;
        if (_batch.Count == BatchKeys || _batchBytes + bytes > BatchBytes)
        {
            await FlushAsync(leases);
        }

        _batch.Add((present, wanted));
        _batchBytes += bytes;
    }

    private async Task FlushAsync(UndoLeases leases)
    {
        await WriteWhatFitsAsync(leases, _batch);
        _batch.Clear();
        _batchBytes = 0;
    }

    /// <summary>The condition takes room, so a value that a plain put has stored may not fit.</summary>
    private async Task WriteWhatFitsAsync(UndoLeases leases, List<(KeyValue? Present, KeyValue? Wanted)> keys)
    {
        try
        {
            await WriteWithLiveLeasesAsync(leases, keys);
        }
        catch (NetcdV3Exception refused) when (IsTooLarge(refused))
        {
            if (keys is [var (present, wanted)])
            {
                report.AddTooLarge(ArgumentBytes.Decode(KeyOf(present, wanted).Span));
                return;
            }

            await WriteWhatFitsAsync(leases, keys[..(keys.Count / 2)]);
            await WriteWhatFitsAsync(leases, keys[(keys.Count / 2)..]);
        }
    }

    /// <summary>The lease of a client that is gone may end during the command. The transaction has then changed nothing.</summary>
    private async Task WriteWithLiveLeasesAsync(UndoLeases leases, List<(KeyValue? Present, KeyValue? Wanted)> keys)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await WriteAsync(leases, keys);
                return;
            }
            catch (NetcdV3Exception refused) when (UndoLeases.HasEnded(refused) && attempt < AttemptsMax)
            {
                foreach (var lease in keys.Select(static key => key.Wanted?.Lease ?? 0).Distinct())
                {
                    await leases.RecheckAsync(lease);
                }
            }
        }
    }

    /// <summary>Each key has a nested transaction, so that one that has changed does not hold back the others.</summary>
    private async Task WriteAsync(UndoLeases leases, List<(KeyValue? Present, KeyValue? Wanted)> keys)
    {
        var txn = new TxnRequest();
        foreach (var (present, wanted) in report.IsDryRun ? [] : keys)
        {
            var key = KeyOf(present, wanted);
            var revision = _startRevisions.GetValueOrDefault(key);
            var unchanged = new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = revision };
            RequestOp write = wanted is null
                ? new() { RequestDeleteRange = new() { Key = key } }
                : new() { RequestPut = new() { Key = key, Value = wanted.Value, Lease = await leases.FindAsync(wanted.Lease) } };
            txn.Success.Add(new RequestOp { RequestTxn = new() { Compare = { unchanged }, Success = { write } } });
        }

        var results = txn.Success.Count > 0 ? (await client.Keys.TxnAsync(txn)).Responses : null;
        foreach (var (position, (present, wanted)) in keys.Index())
        {
            report.Add(
                ArgumentBytes.Decode(KeyOf(present, wanted).Span), present?.Value.ToByteArray(), wanted?.Value.ToByteArray(),
                isConflict: results?[position].ResponseTxn.Succeeded == false);
        }
    }

    private static bool IsTooLarge(NetcdV3Exception error) => error.Message == "etcdserver: request is too large"
        || (error.Status == StatusCode.ResourceExhausted && error.Message.Contains("message larger than max", StringComparison.Ordinal));

    private static ByteString KeyOf(KeyValue? present, KeyValue? wanted) => (wanted ?? present)!.Key; // One of them exists.
}
