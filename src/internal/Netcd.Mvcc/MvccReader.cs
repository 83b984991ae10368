using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.History;
using Netcd.Mvcc.Leases;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Usage;
using Netcd.Mvcc.Values;
using Netcd.Mvcc.Watching;
using Netcd.Wire;

namespace Netcd.Mvcc;

/// <summary>Read access to the v3 keys at all revisions since the last compaction.</summary>
/// <remarks>
/// Thread-safe. Each read sees one consistent revision. Reads and writes never block each other, and results are immutable. Take
/// a <see cref="PinValues">hold</see> before a read whose values are needed afterwards.
/// </remarks>
public class MvccReader
{
    private readonly SharedKeyLists _lists = new();
    private MvccState _data;
    private ValuePins _pins = new();

    private protected MvccReader(MvccState data) => _data = data;

    /// <summary>The revision of the last change. 1 before the first change.</summary>
    public long CurrentRevision => Data.CurrentRevision;

    /// <summary>The oldest readable revision, or -1 before the first compaction.</summary>
    public long CompactedRevision => Data.CompactedRevision;

    /// <summary>The number of reads in progress.</summary>
    public int OpenReads => Data.Reads.Count;

    public LeaseTable Leases => Data.Leases;

    public AlarmStore Alarms => Data.Alarms;

    public LockWithdrawals Withdrawals { get; } = new();

    /// <summary>The current users and roles.</summary>
    public V3AuthState Auth => Data.Auth;

    /// <summary>The current simple tokens.</summary>
    public TokenTable Tokens => Data.Tokens;

    internal ChangePublisher Feeds { get; } = new();

    internal MvccState Data
    {
        get => Volatile.Read(ref _data);
        private protected set => Volatile.Write(ref _data, value);
    }

    /// <summary>Returns the store's size, in constant time.</summary>
    public MvccSize ReadSize() => Data.Size;

    /// <summary>Visits all keys with their usage, in order. It reads no value, but takes as long as a range of all keys.</summary>
    public void MeasureKeys(UsageVisitor visit) => UsageWalk.Run(MvccView.Of(Data), prefix: [], visit);

    /// <summary>The same for the keys with a prefix.</summary>
    public void MeasureKeys(ReadOnlySpan<byte> prefix, UsageVisitor visit) => UsageWalk.Run(MvccView.Of(Data), prefix, visit);

    /// <summary>The same as of an earlier revision. The history then is what a compaction there frees.</summary>
    public void MeasureKeys(ReadOnlySpan<byte> prefix, long revision, UsageVisitor visit) =>
        UsageWalk.Run(MvccView.Of(Data) with { Current = revision }, prefix, visit);

    /// <summary>Returns about the length of a key's value, and its uncompacted changes after a revision; null without the key.</summary>
    public (long ValueBytes, int Updates)? MeasureUpdates(ReadOnlySpan<byte> key, long after, int updatesMax)
    {
        var data = Data;
        using var reading = data.Reads.Enter();
        var view = MvccView.Of(data);
        if (!view.TryFind(key, view.Current, out var record))
        {
            return null;
        }

        var valueBytes = record.StoredBytes - record.Header.StoredBytes;
        var updates = 0;
        for (var isFound = true; isFound && updates < updatesMax && record.Main > Math.Max(after, view.Compacted); updates++)
        {
            isFound = data.Log.TryFind(Volatile.Read(ref record.Previous), out record);
        }

        return (valueBytes, updates);
    }

    /// <inheritdoc cref="ValuePin"/>
    public ValuePin PinValues()
    {
        while (true)
        {
            var pins = Volatile.Read(ref _pins);
            var pin = pins.Add();
            if (Volatile.Read(ref _pins) == pins)
            {
                return pin;
            }

            pin.Dispose(); // The period ended in between, so retry.
        }
    }

    /// <inheritdoc cref="ChangePublisher.MeasureWatchProgress"/>
    public long? MeasureWatchProgress(ValuePins pins) => Feeds.MeasureWatchProgress(pins);

    /// <inheritdoc cref="ChangePublisher.DropBacklogs"/>
    public long DropBacklogs(long bytesMin) => Feeds.DropBacklogs(bytesMin);

    /// <inheritdoc cref="ValuePrefetch"/>
    public PrefetchResult Prefetch(MvccRequest request, bool mayBlock)
    {
        var data = Data;
        if (data.Log.Values.Recent.EvictedRevision == 0 || !ValuePrefetch.IsNeeded(request))
        {
            return PrefetchResult.Done;
        }

        using var reading = data.Reads.Enter();
        return new ValuePrefetch(MvccView.Of(data), mayBlock).Run(request);
    }

    /// <summary>Estimates the number of keys that a range read scans. Much faster than a long read.</summary>
    public long CountScannedAtMost(RangeRequest request) => MvccView.Of(Data).CountScannedAtMost(request);

    /// <summary>Returns an upper bound on the number of keys in a range, including deleted keys that are not compacted yet.</summary>
    public long CountAtMost(KeyRange keys) => keys.IsOneKey ? 1 : Data.Index.CountAtMost(keys);

    /// <summary>Reads keys.</summary>
    public V3Result Range(RangeRequest request)
    {
        var data = Data;
        using var reading = data.Reads.Enter();
        return Share(MvccView.Of(data).Range(request));
    }

    /// <summary>Executes a read-only transaction.</summary>
    public V3Result Read(TxnRequest request)
    {
        var data = Data;
        using var reading = data.Reads.Enter();
        var view = MvccView.Of(data);
        var plan = TxnPlan.Create(request, view.Evaluate);
        if (plan.FindError(view.FindError) is { } error)
        {
            return new V3Result.Rejected(error);
        }

        var budget = new TxnBudget(data.Index);
        var result = plan.Run(range => Share(budget.Read(view, (RangeRequest)range)), () => view.Current);
        return budget.IsExceeded ? result with { IsTooLarge = true } : result;
    }

    /// <summary>Returns why a writing transaction would be rejected now, or null.</summary>
    public V3Error? FindError(TxnRequest request)
    {
        var data = Data;
        using var reading = data.Reads.Enter();
        var view = MvccView.Of(data);
        return view.FindAlarm(request, rules: default) ?? view.FindError(TxnPlan.Create(request, view.Evaluate));
    }

    /// <summary>Returns the error with which an active alarm would reject an entry now, or null.</summary>
    /// <param name="kind">The kind of entry.</param>
    /// <param name="keys">Its request, if it is one for keys.</param>
    public V3Error? FindAlarm(EntryKind kind, MvccRequest? keys) => kind switch
    {
        _ when keys is not null => MvccView.Of(Data).FindAlarm(keys, rules: default),
        EntryKind.LeaseGrant or EntryKind.LeaseRevoke or EntryKind.Compaction when Alarms.Has(AlarmKind.Corrupt) => V3Error.Corrupt,
        EntryKind.LeaseGrant when Alarms.Has(AlarmKind.NoSpace) => V3Error.NoSpace,
        _ => null,
    };

    /// <summary>Whether the compares and deletes of a transaction, which every member executes, cover few enough keys.</summary>
    public bool IsWithinScanLimit(TxnRequest request) => new TxnBudget(Data.Index).TryChargeWrites(request);

    /// <summary>Reads the change history of a key range.</summary>
    /// <param name="keys">The key range.</param>
    /// <param name="from">The first revision.</param>
    /// <param name="revisionsMax">The maximum number of revisions with changes to return.</param>
    /// <param name="withPrevious">Whether to include each key's previous value.</param>
    /// <returns>Null if part of the history was compacted.</returns>
    public MvccChangeBatch? ReadChanges(KeyRange keys, long from, int revisionsMax, bool withPrevious)
    {
        var data = Data;
        using var reading = data.Reads.Enter();
        var view = MvccView.Of(data);
        return from < view.Compacted ? null : new HistoryScan(data, view, keys, from, revisionsMax, withPrevious).Run();
    }

    /// <summary>Like <see cref="ReadChanges"/>, but gives up and returns false if it needs more than so many records.</summary>
    public bool TryReadChanges(KeyRange keys, long from, int revisionsMax, bool withPrevious, int recordsMax, out MvccChangeBatch? batch)
    {
        var data = Data;
        using var reading = data.Reads.Enter();
        var view = MvccView.Of(data);
        batch = from < view.Compacted ? null : new HistoryScan(data, view, keys, from, revisionsMax, withPrevious).TryRun(recordsMax);
        return batch is not null || from < view.Compacted;
    }

    /// <summary>Hashes all readable records up to a revision.</summary>
    /// <param name="revision">The revision, or 0 for the current one.</param>
    /// <param name="error">The reason, if there is no hash.</param>
    /// <param name="cancellationToken">Ends the scan.</param>
    /// <returns>Null if the revision is compacted or in the future.</returns>
    public MvccHash? Hash(long revision, out V3Error error, CancellationToken cancellationToken = default) =>
        Hash(revision, readsValues: true, out error, cancellationToken);

    /// <summary>Returns the same hash, but from the checksums of the saved values.</summary>
    /// <inheritdoc cref="Hash(long, out V3Error, CancellationToken)"/>
    public MvccHash? HashChecksums(long revision, out V3Error error, CancellationToken cancellationToken = default) =>
        Hash(revision, readsValues: false, out error, cancellationToken);

    private protected ValuePins ReplacePins()
    {
        var pins = Interlocked.Exchange(ref _pins, new ValuePins());
        pins.EndPeriod();
        return pins;
    }

    private MvccHash? Hash(long revision, bool readsValues, out V3Error error, CancellationToken cancellationToken)
    {
        using var pin = PinValues();
        var data = Data;
        using var reading = data.Reads.Enter();
        var view = MvccView.Of(data);
        error = revision > view.Current ? V3Error.FutureRevision : V3Error.Compacted;
        if (revision > 0 && (revision > view.Current || revision < view.Compacted))
        {
            return null;
        }

        var at = revision == 0 ? view.Current : revision;
        var checksums = readsValues ? null : data.Log.Values.File;
        var hasKeys = view.HasKeys(at);
        var hash = MvccHasher.Hash(data.Log.Blocks, at, view.Compacted, hasKeys, checksums, cancellationToken);
        return new MvccHash(hash, view.Compacted, view.Current) { IsOfEmptiedStore = !hasKeys && view.Compacted > 0 };
    }

    private V3Result Share(V3Result result) =>
        result is V3Result.Found { Keys: List<KeyRecord> { Count: >= SharedKeyLists.KeysMin } keys } found
            ? _lists.FindOrAdd(keys) is { } earlier ? found with { Keys = earlier } : found with { OwnKeyCount = keys.Count }
            : result;
}
