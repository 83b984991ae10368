using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Output.Progress;
using Netcd.Ctl.Tools.Batches;
using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Undo.Keys;

/// <summary>Compares the v3 keys of a cluster with those of a point in time, page by page, and writes the difference.</summary>
internal sealed class V3Undo(NetcdV3Client client, byte[] prefix, bool isExact, UndoReport report, TimeProvider clock)
{
    public const int BatchKeys = 50;

    private const int AttemptsMax = 5;

    private readonly Dictionary<ByteString, long> _startRevisions = [];

    /// <summary>Whether to change even the keys that another live lease holds.</summary>
    public required bool AllowsConflicts { get; init; }

    public required ProgressLine Progress { get; init; }

    /// <summary>Selects keys of the range that are left as they are.</summary>
    public Func<ByteString, bool> Spares { get; set; } = static _ => false;

    /// <summary>Gets the present and the old version of a key, and returns what to write.</summary>
    public Func<KeyValue, KeyValue, KeyValue> Adapt { get; set; } = static (_, old) => old;

    public V3KeyRange Range { get; } = isExact ? V3KeyRange.Of(prefix) : V3KeyRange.Prefix(prefix);

    /// <summary>The keys that the cluster had at the start.</summary>
    public IReadOnlyCollection<ByteString> StartKeys => _startRevisions.Keys;

    /// <summary>Reads the revisions that the keys must still have when they are written. Returns that of the cluster.</summary>
    public async Task<long> ReadStartAsync()
    {
        _startRevisions.Clear();
        long? revision = null;
        var pages = client.Keys.RangePagesAsync(new() { Key = Range.Key, RangeEnd = Range.End, KeysOnly = true });
        await foreach (var page in pages.ShowProgress(Progress, "listing the present keys"))
        {
            revision ??= page.Header.Revision;
            foreach (var pair in page.Kvs)
            {
                _startRevisions[pair.Key] = pair.ModRevision;
            }
        }

        return revision ?? 0;
    }

    /// <param name="source">Where the old keys come from.</param>
    /// <param name="archived">The old keys.</param>
    /// <param name="archivedCount">Their number, for the progress; null if it is unknown.</param>
    public async Task RunAsync(PastSource source, IEnumerable<KeyValue> archived, long? archivedCount)
    {
        // A key that both sides have counts twice, since nobody knows beforehand how many those are.
        using var step = Progress.Begin(
            report.IsDryRun ? "comparing (old + present)" : "undoing (old + present)", ProgressUnit.Keys,
            archivedCount + _startRevisions.Count);
        await using var renewer = new LeaseRenewer(client, clock);
        var leases = new UndoLeases(client, source, renewer);

        // The condition takes space, so a value that a plain put has stored may not fit.
        var writer = new BatchWriter<(KeyValue? Present, KeyValue? Wanted)>(
            static change => (change.Wanted ?? change.Present)?.CalculateSize() ?? 0,
            batch => WriteWithLiveLeasesAsync(leases, batch),
            change => report.AddTooLarge(ArgumentBytes.Decode(KeyOf(change.Present, change.Wanted).Span)))
        {
            CountMax = BatchKeys,
        };
        var isWarningDue = false;
        await foreach (var (present, wanted) in PairAsync(archived))
        {
            step.Add(present is null || wanted is null ? 1 : 2);
            var isArgument = KeyOf(present, wanted) == Range.Key; // It is the first of its prefix.
            isWarningDue |= isArgument;
            if (Spares(KeyOf(present, wanted)) || (present is not null && wanted is not null && present.Value == wanted.Value
                && await leases.IsAsWantedAsync(present.Lease, wanted.Lease)))
            {
                continue;
            }

            // A key that had no lease was no lock, so its present lease may be the very mistake.
            if (!isExact && !AllowsConflicts && present is not null && wanted is not { Lease: 0 }
                && await leases.IsHeldByOtherAsync(present.Lease, wanted?.Lease ?? 0))
            {
                report.AddLeaseHeld(ArgumentBytes.Decode(present.Key.Span));
                continue;
            }

            if (isWarningDue && !isArgument)
            {
                isWarningDue = false;
                report.Note($"Warning: {SingleLine.Escape(ArgumentBytes.Decode(prefix))} is a key, but undo takes it as a prefix, so "
                    + "other keys change too. For that key alone, add --exact.");
            }

            if (wanted is not null && !await leases.IsKnownAsync(wanted.Lease))
            {
                report.AddLeaseEnded(ArgumentBytes.Decode(wanted.Key.Span));
                continue;
            }

            await writer.AddAsync((present, wanted));
        }

        await writer.FlushAsync();
        await renewer.RenewAllAsync();
    }

    /// <summary>Yields the keys that either side has, in order.</summary>
    private async IAsyncEnumerable<(KeyValue? Present, KeyValue? Wanted)> PairAsync(IEnumerable<KeyValue> archived)
    {
        using var wanted = archived.GetEnumerator();
        var hasWanted = wanted.MoveNext();
        await foreach (var page in client.Keys.RangePagesAsync(new() { Key = Range.Key, RangeEnd = Range.End }))
        {
            foreach (var present in page.Kvs)
            {
                for (; hasWanted && wanted.Current.Key.Span.SequenceCompareTo(present.Key.Span) < 0; hasWanted = wanted.MoveNext())
                {
                    yield return (null, wanted.Current);
                }

                var isKept = hasWanted && wanted.Current.Key == present.Key;
                yield return (present, isKept ? Adapt(present, wanted.Current) : null);
                hasWanted = isKept ? wanted.MoveNext() : hasWanted;
            }
        }

        for (; hasWanted; hasWanted = wanted.MoveNext())
        {
            yield return (null, wanted.Current);
        }
    }

    /// <summary>The lease of a client that is gone may end during the command. The transaction has then changed nothing.</summary>
    private async Task WriteWithLiveLeasesAsync(UndoLeases leases, IReadOnlyList<(KeyValue? Present, KeyValue? Wanted)> keys)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await WriteAsync(leases, keys);
                return;
            }
            catch (NetcdV3Exception refused) when (LeaseRenewer.HasEnded(refused) && attempt < AttemptsMax)
            {
                foreach (var lease in keys.Select(static key => key.Wanted?.Lease ?? 0).Distinct())
                {
                    await leases.RecheckAsync(lease);
                }
            }
        }
    }

    /// <summary>Each key has a nested transaction, so that one that has changed does not hold back the others.</summary>
    private async Task WriteAsync(UndoLeases leases, IReadOnlyList<(KeyValue? Present, KeyValue? Wanted)> keys)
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

    private static ByteString KeyOf(KeyValue? present, KeyValue? wanted) => (wanted ?? present)!.Key; // One of them exists.
}
