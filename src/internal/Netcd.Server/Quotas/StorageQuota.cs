using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Server.Cluster;
using Netcd.Server.Counters;
using Netcd.Server.Logging;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Store.V2;
using Netcd.Wire;

namespace Netcd.Server.Quotas;

/// <summary>Keeps the v3 store within its quota and within memory, and raises the NOSPACE alarm. Thread-safe.</summary>
public sealed class StorageQuota : IQuota<long>
{
    /// <summary>The share of the quota, or of the store's memory, from which the store is nearly full.</summary>
    private const double NearlyFull = 0.9;

    /// <summary>The overhead that etcd charges for a put, in addition to its key and value.</summary>
    private const long PutOverheadBytes = 256;

    private static readonly ProposalResult.Failed Full = new("etcdserver: mvcc: database space exceeded") { IsOverQuota = true };

    private readonly ClusterMembership _membership;
    private readonly MvccReader _store;
    private readonly V2Store _v2;
    private readonly MvccCounters _counts;
    private readonly Proposer _proposals;
    private readonly QuotaAdmission _admission;
    private readonly PrefixQuotas _prefixes;
    private readonly Budget _budget;
    private readonly MemoryBudget _memory;
    private readonly QuotaCompaction? _compaction;
    private readonly ILogger _logger;
    private readonly bool _isServed;
    private readonly bool _disarms;
    private readonly Lock _gate = new();
    private readonly BackgroundJob _raising;
    private readonly BackgroundJob _logging;
    private readonly BackgroundJob _releasing;
    private readonly Func<bool> _isWithinLimits;
    private long _searchedRevision;
    private long _writesSeen;
    private bool _hasWarnedOfMemory;
    private bool _hasRaisedForOversize;

    internal StorageQuota(
        ClusterMembership membership, MemberOptions options, MvccStore store, V2Store v2, MvccCounters counts, Proposer proposals,
        QuotaAdmission admission, PrefixQuotas prefixes, QuotaCompaction? compaction, TimeProvider time, ILogger logger)
    {
        (_membership, _store, _v2, _counts, _proposals, _logger) = (membership, store, v2, counts, proposals, logger);
        (Bytes, _memory) = (options.EffectiveQuotaBytes, options.Memory);
        _admission = admission;
        _prefixes = prefixes;
        _compaction = compaction;
        _releasing = new BackgroundJob("search for deleted keys", JobFailure.IsLogged, time, logger);
        _isWithinLimits = () => Fits(bytes: 0);
        Margin = new AlarmAllowance(store, proposals);
        _raising = new BackgroundJob("raising NOSPACE", JobFailure.IsLogged, time, logger);
        _logging = new BackgroundJob("report of NOSPACE", JobFailure.IsLogged, time, logger);
        _isServed = options.ServesV3;
        _disarms = options.DisarmsNoSpace;
        _budget = new Budget(time, options.Threads);
    }

    /// <summary>What passes the alarm.</summary>
    public AlarmAllowance Margin { get; }

    /// <summary>The quota in effect; negative if there is none.</summary>
    public long Bytes { get; }

    /// <summary>The limit for <see cref="MvccSize.MemoryBytes"/>. It falls as the v2 keys grow.</summary>
    public long MemoryBytesMax => (_memory with { IsAlone = _membership.IsAlone }).V3BytesMax(_v2.MemoryBytes);

    /// <summary>The memory that one entry or snapshot may take at once. Connections must leave it free.</summary>
    public long ReserveBytes => _store.ReadSize().ReserveBytes;

    /// <summary>Whether any member has raised NOSPACE, as far as this one has applied the log.</summary>
    public bool IsAlarmActive => _store.Alarms.Has(AlarmKind.NoSpace);

    /// <summary>Whether the store holds more memory than its share.</summary>
    internal bool IsMemoryShort => _store.ReadSize().MemoryBytes >= MemoryBytesMax;

    /// <summary>Whether writes are refused for lack of space, or soon will be for lack of memory.</summary>
    internal bool NeedsRoom => IsAlarmActive || !FitsMemory(_store.ReadSize(), bytes: 0, NearlyFull);

    /// <summary>Finds what fills the store. It takes as long as a range of all keys.</summary>
    public required Func<Task<LargestPrefixes.Ranking>> FindPrefixesAsync { get; init; }

    /// <summary>Returns why <c>db</c> takes no more data, or null.</summary>
    public required Func<ProposalResult.Failed?> FindDiskRefusal { get; init; }

    /// <summary>Whether an alarm may end as far as this member is concerned. Without the API, its quota has no effect.</summary>
    internal bool HasRoom =>
        HasRoomAfter(new SpaceShortage(RefusedBytes, _isServed ? Bytes : -1, IsLearner ? long.MaxValue : MemoryBytesMax));

    /// <summary>The cluster does not need a learner, so its memory stops no write.</summary>
    private bool IsLearner => _membership.Current.Members.TryGetValue(_membership.Id, out var self) && self.IsLearner;

    private long Writes => _counts.Puts + _counts.GrantedLeases;

    /// <summary>The write for which this member's alarm is active, or 0.</summary>
    private long RefusedBytes =>
        _store.Alarms.ListShortages().Where(own => own.Alarm.Member == _membership.Id.Value).Sum(static own => own.Shortage.WriteBytes);

    /// <summary>Whether a write fits, apart from others in flight.</summary>
    public bool Fits(long bytes) => _store.ReadSize() is var size && FitsQuota(size, bytes, share: 1) && FitsMemory(size, bytes, share: 1);

    /// <summary>Reserves space for the puts of a request. Returns why it must not be proposed, or null.</summary>
    /// <remarks>The prefixes come first, so that a write beyond the quota of a prefix raises no alarm.</remarks>
    public async ValueTask<ProposalResult.Failed?> ReserveAsync(
        Reservation room, MvccRequest request, CancellationToken cancellationToken) =>
        await _prefixes.ReserveV3Async(room, request, cancellationToken)
        ?? await ReserveAsync(room, request, CostOf(request), cancellationToken);

    /// <summary>The same for a lease.</summary>
    public ValueTask<ProposalResult.Failed?> ReserveLeaseAsync(Reservation room, CancellationToken cancellationToken) =>
        ReserveAsync(room, request: null, MvccSize.LeaseBytes, cancellationToken);

    bool IQuota<long>.TryReserve(Reservation room, long write, out Budget queue)
    {
        queue = _budget;
        return !IsAlarmActive && TryReserve(room, write);
    }

    /// <summary>Undecided while <c>db</c> lags, a compaction frees space, or the writes in flight hold the rest.</summary>
    bool IQuota<long>.TryDecide(Reservation room, long write, out ProposalResult.Failed? refusal)
    {
        refusal = FindDiskRefusal() ?? (IsAlarmActive ? Full : null);
        if (refusal is not null || TryReserve(room, write))
        {
            return true;
        }

        var mayFitSoon = Fits(write) || (!IsOversize(write) && TryCompact(write, share: 1));
        refusal = mayFitSoon ? null : Full;
        return !mayFitSoon;
    }

    /// <summary>Gives up history because the heap is short, if this member compacts near the quota and the index is worth it.</summary>
    public void CompactForClients()
    {
        if (_compaction is { HasRested: true } compaction && !IsAlarmActive)
        {
            compaction.TryCompact(isNeeded: () => !compaction.IsSweeping && _store.ReadSize().MemoryBytes > _memory.LimitBytes / 16);
        }
    }

    /// <summary>Reserves space if the write fits together with all others in flight, and <c>db</c> keeps up.</summary>
    public bool TryReserve(Reservation room, long bytes)
    {
        var reserved = room.Hold(_budget, bytes);
        var size = _store.ReadSize();
        var fits = FitsQuota(size, reserved, share: 1) && FitsMemory(size, reserved, share: 1);
        return room.KeepIf(_budget, fits && size.UnsavedBytes <= _memory.UnsavedBytesMaxFor(bytes));
    }

    /// <summary>Proposes the alarm. Concurrent callers share one proposal.</summary>
    /// <param name="bytes">The size of the write that does not fit, for the log.</param>
    public Task RaiseAlarmAsync(long bytes)
    {
        lock (_gate)
        {
            if (_raising.IsRunning)
            {
                return _raising.Completion;
            }

            // No cause ends for such a write, so each of its retries would stop all other writes again.
            if (_disarms && IsOversize(bytes) && HasRoom)
            {
                if (_hasRaisedForOversize)
                {
                    return Task.CompletedTask;
                }

                _hasRaisedForOversize = true;
            }

            if (!Margin.WasAlarmJustActive)
            {
                _logging.Start(() => LogAlarmAsync(bytes)); // It walks all keys, which the refused write must not wait for.
            }

            return _raising.JoinAsync(() => ProposeAlarmAsync(bytes));
        }
    }

    /// <summary>Whether the refused write fits within these limits, and the store is not nearly full. So an alarm does not flap.</summary>
    internal bool HasRoomAfter(SpaceShortage shortage)
    {
        var size = _store.ReadSize();
        return (shortage.QuotaBytes < 0 || IsBelow(size.Bytes, shortage.QuotaBytes)) && IsBelow(size.MemoryBytes, shortage.MemoryBytesMax);

        bool IsBelow(long usedBytes, long limit) => usedBytes < limit * NearlyFull && usedBytes + shortage.WriteBytes < limit;
    }

    /// <summary>Warns if the store is too large for this member. Call it once the log has been replayed.</summary>
    internal void Start()
    {
        _writesSeen = Writes;
        WarnOfMemory();
    }

    /// <summary>Reacts to writes that fill the store, including those that other members admitted. Driver thread.</summary>
    internal void Tick()
    {
        var hasGrown = _writesSeen != Writes;
        _writesSeen = Writes;
        _compaction?.Tick();
        Margin.Tick(_isWithinLimits);
        if (IsAlarmActive)
        {
            // A member that does not compact may have raised it. Under the alarm of an operator or an etcd, the history stays.
            if (_compaction is { HasRested: true } && _store.Alarms.ListShortages() is [_, ..] shortages
                && !TryCompact(shortages.Max(static raised => raised.Shortage.WriteBytes), NearlyFull))
            {
                SearchDeleted(_compaction);
            }
        }
        else if (hasGrown && IsMemoryShort)
        {
            if (IsLearner)
            {
                TryCompact(bytes: 0, NearlyFull);
                WarnOfMemory();
            }
            else if (!TryCompact(bytes: 0, NearlyFull))
            {
                _ = RaiseAlarmAsync(bytes: 0);
            }
        }
        else if (hasGrown && _compaction is { HasRested: true })
        {
            TryCompact(bytes: 0, NearlyFull);
        }
    }

    private async ValueTask<ProposalResult.Failed?> ReserveAsync(
        Reservation room, MvccRequest? request, long bytes, CancellationToken cancellationToken)
    {
        var refusal = bytes == 0 ? null : FindDiskRefusal() ?? await _admission.ReserveAsync(this, room, bytes, cancellationToken);
        if (refusal != Full)
        {
            return refusal;
        }

        await (IsAlarmActive ? Task.CompletedTask : RaiseAlarmAsync(bytes)).WaitAsync(cancellationToken);
        var isAllowed = request is not null && Margin.Fits(request, room.Hold(_budget, bytes))
            && _store.ReadSize().UnsavedBytes <= _memory.UnsavedBytesMax;
        return room.KeepIf(_budget, isAllowed) ? null : Full;
    }

    /// <summary>A transaction costs as much as its larger branch. Unlike in etcd, nested transactions and kept values count.</summary>
    private long CostOf(MvccRequest request) => request switch
    {
        PutRequest put => PutOverheadBytes + put.Key.Length + (put.IgnoreValue ? ValueLengthOf(put.Key) : put.Value.Length),
        TxnRequest txn => Math.Max(CostOf(txn.Success), CostOf(txn.Failure)),
        RangeRequest or DeleteRangeRequest or EmptyRequest => 0,
    };

    private long CostOf(ImmutableArray<MvccRequest> branch)
    {
        var cost = 0L;
        foreach (var request in branch)
        {
            cost += CostOf(request);
        }

        return cost;
    }

    private long ValueLengthOf(ReadOnlyMemory<byte> key) =>
        _store.Range(new RangeRequest(KeyRange.Of(key))) is V3Result.Found { Keys: [var record] }
            ? record.StoredBytes - record.Key.Length
            : 0;

    private void SearchDeleted(QuotaCompaction compaction)
    {
        if (_searchedRevision != _store.CurrentRevision && _releasing.CanStart())
        {
            _searchedRevision = _store.CurrentRevision;
            _releasing.Start(async () =>
            {
                await compaction.ReleaseDeletedAsync(prefix: []);
                _releasing.RetryLater();
            });
        }
    }

    private void WarnOfMemory()
    {
        var size = _store.ReadSize();
        if (!_hasWarnedOfMemory && size.MemoryBytes >= MemoryBytesMax)
        {
            _hasWarnedOfMemory = true;
            var need = _memory.Describe(MemoryBudget.NeedOf(size.MemoryBytes, _v2.MemoryBytes));
            MemberLog.DataExceedsMemory(_logger, MemoryBudget.ToMiB(size.Bytes), need);
        }
    }

    /// <summary>Whether even an empty store would refuse a write.</summary>
    private bool IsOversize(long bytes) => (Bytes >= 0 && MvccSize.EmptyBytes + bytes >= Bytes) || bytes >= MemoryBytesMax;

    private bool FitsQuota(MvccSize size, long bytes, double share) => Bytes < 0 || size.Bytes + bytes < Bytes * share;

    private bool FitsMemory(MvccSize size, long bytes, double share) => size.MemoryBytes + bytes < MemoryBytesMax * share;

    /// <summary>A compaction frees quota at once, but memory only after its sweep.</summary>
    private bool TryCompact(long bytes, double share) => _compaction is { } compaction
        && compaction.TryCompact(isNeeded: () => _store.ReadSize() is var size
            && (!FitsQuota(size, bytes, share) || !(compaction.IsSweeping || FitsMemory(size, bytes, share))));

    private async Task LogAlarmAsync(long bytes)
    {
        var size = _store.ReadSize();
        var ranking = await FindPrefixesAsync();
        var prefixes = ranking.DescribeV3();
        var remedy = _disarms ? "Delete keys and compact, and the alarm clears" : "Delete keys, compact, then run etcdctl alarm disarm";
        if (_compaction is null && LargestPrefixes.IsFilledByHistory(size.Bytes, ranking.V3HistoryBytes))
        {
            remedy = $"{LargestPrefixes.HistoryAdvice} {remedy}";
        }

        if (Bytes > 0 && size.Bytes + bytes >= Bytes)
        {
            MemberLog.QuotaReached(_logger, size.Bytes, bytes, Bytes, remedy, prefixes);
        }
        else
        {
            MemberLog.MemoryShareReached(
                _logger, MemoryBudget.ToMiB(size.MemoryBytes), MemoryBudget.ToMiB(_memory.LimitBytes), remedy, prefixes);
        }
    }

    private async Task ProposeAlarmAsync(long bytes)
    {
        var shortage = _disarms ? new SpaceShortage(IsOversize(bytes) ? 0 : bytes, _isServed ? Bytes : -1, MemoryBytesMax) : null;
        var request = V3CommandCodec.EncodeActivation(new Alarm(_membership.Id.Value, AlarmKind.NoSpace), shortage);
        await _proposals.ProposeRequestAsync(EntryKind.Alarm, request, int.MaxValue, CancellationToken.None);
    }
}
