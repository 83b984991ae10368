using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Repair;
using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Scheduling;
using Netcd.Server.Snapshots;
using Netcd.Server.Storage;

namespace Netcd.Server.Repair;

/// <summary>Takes the steps of the <see cref="RepairTable"/> for a running member, and finishes those of its start. Driver only.</summary>
internal sealed class Repairer(
    RaftNode node,
    DataDirectory directory,
    WalQueue wal,
    MvccStore store,
    DamageReports damage,
    RepairStatus status,
    ValueFetcher values,
    StateFetcher fetcher,
    Snapshotter snapshots,
    PeerProber prober,
    MemberOptions options,
    TimeProvider time,
    ILogger logger)
{
    /// <summary>After so many election timeouts, a member that cannot hear all voters starts again, and so learns of removals.</summary>
    private const int PollTimeoutsMax = 10;

    /// <summary>After so many election timeouts, a step that has failed is tried again.</summary>
    private const int RetryTimeouts = 60;

    /// <summary>Once repaired places have failed again so often, their blocks are bad, and the whole file is replaced.</summary>
    private const int RelapsesMax = 32;

    /// <summary>With more repaired places than these, the older ones are forgotten.</summary>
    private const int PatchedMax = 1 << 16;

    /// <summary>How often it looks for damaged files that have been kept long enough.</summary>
    private static readonly TimeSpan ExpiryInterval = TimeSpan.FromMinutes(10);

    private readonly OutvotingAlarm _alarm = new(node.Id, directory, wal, store, damage);
    private readonly BackgroundJob _job = new("the repair", JobFailure.StopsMember, time, logger); // The disk work of a step.
    private readonly BackgroundJob _recheck = new("repeating a failed read", JobFailure.StopsMember, time, logger);
    private readonly HashSet<long?> _patchedOffsets = [];
    private readonly List<Damage> _unpatched = []; // In the order of their last failures.
    private RepairStep _step = node.AwaitsState ? RepairStep.FetchState : status.IsRepairing ? RepairStep.FetchLog : RepairStep.None;
    private bool _lacksState = node.AwaitsState;
    private bool _hasAttempt = status.IsRepairing;
    private Task<ValueFetcher.Round>? _patching;
    private List<Damage> _renewed = [];
    private bool _hasNewSegment;
    private bool _hasPatchFailed;
    private int _relapseCount;
    private long _recheckedCount;
    private long _ticks; // Since the repair began.
    private long _retryTick;
    private long _expiredAt = time.GetTimestamp();

    /// <summary>Whether the state may be copied to a member that repairs itself.</summary>
    public bool IsIntact => !node.IsRestoring && !node.Abstains && !damage.List().Any(IsInBackend) && !_alarm.CastsDoubt;

    /// <summary>Whether an entry that needs a damaged value can wait for it.</summary>
    public bool WillFetch => CanFetch && damage.List().Any(IsInBackend) && _step != RepairStep.Refuse;

    private bool CanFetch => values.CanFetch;

    public void Tick()
    {
        _ticks++;
        _alarm.Tick(CanFetch);
        RecheckReadErrors();
        if (_job.CanStart() && (_step != RepairStep.None || !_recheck.IsRunning))
        {
            Advance();
        }

        status.IsPaused = _step == RepairStep.FetchState && node.IsRestoring;
    }

    /// <summary>Any received snapshot replaces <c>db</c> and the snapshot file.</summary>
    public void OnSnapshotInstalled()
    {
        damage.Forget(DamagedPart.Backend);
        damage.Forget(DamagedPart.Snapshot);
        _alarm.OnSnapshotInstalled();
        _relapseCount = 0;
        _patchedOffsets.Clear();
        _lacksState = false;
        if (_step is RepairStep.Patch or RepairStep.Wait or RepairStep.FetchState)
        {
            Finish();
        }
    }

    private static bool IsInBackend(Damage place) => place.Part == DamagedPart.Backend;

    /// <summary>What the device returns again is not damaged. A new read error is repeated before anything else is done.</summary>
    private void RecheckReadErrors()
    {
        if (!_recheck.CanStart() || (damage.Count == _recheckedCount && _ticks % options.ElectionTicks != 0))
        {
            return;
        }

        _recheckedCount = damage.Count;
        var places = damage.List().Where(static place => place.UnreadableBytes > 0).ToList();
        if (places.Count > 0)
        {
            _recheck.Start(() => options.Threads.Run(() =>
            {
                foreach (var place in places.Where(directory.Repairs.HasPassed))
                {
                    damage.Forget(place);
                    MemberLog.ReadErrorHasPassed(logger, place.File, place.Offset);
                }
            }));
        }
    }

    private void Advance()
    {
        if (_step == RepairStep.FetchLog)
        {
            AwaitLog();
            return;
        }

        var places = options.Repairs ? damage.List() : [];
        var inBackend = places.Where(place => CanFetch && IsInBackend(place)).ToList();
        var hasLeaves = inBackend.Count > 0 && _relapseCount < RelapsesMax
            && inBackend.TrueForAll(static place => place.Revisions is not null);
        var ticks = _step == RepairStep.None ? 0 : _ticks;
        var needsAttempt = _step is RepairStep.None or RepairStep.Refuse && (!_hasAttempt || status.RecentCount == 0);
        var (step, reason) = RepairTable.Choose(new RepairFindings
        {
            IsRunning = true,
            IsIntact = !_lacksState && inBackend.Count == 0 && places.All(IsInBackend),
            IsExhausted = needsAttempt && status.RecentCount >= RepairFiles.AttemptsPerDayMax,
            NeedsState = _lacksState || inBackend.Count > 0,
            CanPatch = !_lacksState && hasLeaves && !_hasPatchFailed,
            MayPass = !_lacksState && inBackend.Count > 0 && inBackend.TrueForAll(static place => place.UnreadableBytes > 0)
                && ticks <= StartRepair.PatienceTimeouts * options.ElectionTicks,
        });
        status.IsRepairing = step is not (RepairStep.None or RepairStep.Refuse);
        if (status.IsRepairing && needsAttempt)
        {
            if (_ticks >= _retryTick)
            {
                _job.Start(CountAttemptAsync);
            }

            return;
        }

        if (step != _step)
        {
            Enter(step, reason);
        }

        if (step == RepairStep.Rewrite)
        {
            Renew();
        }
        else if (step == RepairStep.FetchState)
        {
            FetchState(inBackend);
        }
        else if (places.Count == 0 && time.GetElapsedTime(_expiredAt) >= ExpiryInterval)
        {
            _expiredAt = time.GetTimestamp();
            _job.Start(() => TryRunAsync(() => directory.Repairs.ExpireAside(time.GetUtcNow()), MemberLog.DamagedFilesStay));
        }

        if (status.IsRepairing && hasLeaves && !_lacksState)
        {
            Patch(inBackend); // Also beside other steps: a peer that has no snapshot to send, or was down, may have the values.
        }
    }

    private void Enter(RepairStep step, string? reason)
    {
        Invariant.Holds(!_lacksState);
        if (_step == RepairStep.FetchState)
        {
            node.StopAwaitingState();
            fetcher.Reset();
        }

        if (_step is RepairStep.None or RepairStep.Refuse || step == RepairStep.None)
        {
            _ticks = _retryTick = 0;
            _patching = null;
            _hasPatchFailed = false;
        }

        _step = step;
        directory.Repairs.KeepDamagedBackend(keeps: step == RepairStep.FetchState);
        switch (step)
        {
            case RepairStep.Patch:
                MemberLog.RepairFetchesValues(logger);
                break;
            case RepairStep.FetchState:
                MemberLog.RepairFetchesState(logger);
                break;
            case RepairStep.Rewrite:
                MemberLog.RepairRewrites(logger);
                _renewed = [.. damage.List().Where(static place => !IsInBackend(place))];
                _hasNewSegment = false;
                RequestSnapshot();
                break;
            case RepairStep.Refuse:
                MemberLog.RepairGivesUp(logger, reason!); // Each refusal has one.
                break;
        }
    }

    private Task CountAttemptAsync()
    {
        _retryTick = _ticks + (RetryTimeouts * options.ElectionTicks);
        return TryRunAsync(
            () =>
            {
                directory.Repairs.CountAttempt(time.GetUtcNow());
                status.SetAttempts(directory.Repairs.ListAttempts());
                _hasAttempt = true; // The driver reads these only after the job.
                _retryTick = 0;
            },
            static (log, reason) => MemberLog.RepairGivesUp(log, $"{reason} It will try again"));
    }

    private void Patch(List<Damage> places)
    {
        if (_patching is { IsCompleted: false })
        {
            return;
        }

        var round = _patching?.GetAwaiter().GetResult(); // It is complete. This rethrows any unhandled failure.
        _patching = null;
        if (round?.Failed is { } failed)
        {
            _unpatched.RemoveAll(place => place == failed || !places.Contains(place));
            _unpatched.Add(failed);
            _hasPatchFailed |= round.NeedsSnapshot || _ticks > 2 * options.ElectionTicks;
        }

        if (round is { Repaired.Count: > 0 })
        {
            OnPatched(round.Repaired);
        }
        else if (!_hasPatchFailed || _ticks % options.ElectionTicks == 0)
        {
            _patching = values.RepairAsync(places, [.. _unpatched]);
        }
    }

    private void OnPatched(List<Damage> places)
    {
        if (_patchedOffsets.Count > PatchedMax)
        {
            _patchedOffsets.Clear();
        }

        // A read that has raced with a round reports its places once more, so a round counts once.
        if (places.Exists(place => _patchedOffsets.Contains(place.Offset)))
        {
            _relapseCount++;
        }

        _patchedOffsets.UnionWith(places.Select(static place => place.Offset));
        places.ForEach(damage.Forget);
        Finish();
        _hasAttempt = _relapseCount < RelapsesMax; // Any number of leaves is one attempt.
    }

    /// <summary>etcds send a snapshot only to a member without a log. A start drops that, if it meets the damage too.</summary>
    private void FetchState(List<Damage> places)
    {
        if (options.RestartsForRepair && node.Role != RaftRole.Leader && places.Exists(static place => place.Offset >= 0)
            && prober.Read().RepairOnlyAsLeaders)
        {
            throw Restart("db is damaged, and no peer sends one on request. This member starts again to get one");
        }

        fetcher.Tick();
    }

    private void RequestSnapshot()
    {
        if (!_hasNewSegment)
        {
            _job.Start(() => wal.RunAsync(() => _hasNewSegment = directory.Wal.TryBeginSegment()));
        }

        snapshots.RequiredIndex = Math.Max(snapshots.RequiredIndex, node.Last.Index + 2); // Past the first entry of that segment.
        _retryTick = _ticks + (RetryTimeouts * options.ElectionTicks);
    }

    private void Renew()
    {
        if (!_job.IsRunning && _hasNewSegment && snapshots.SavedIndex >= snapshots.RequiredIndex)
        {
            _renewed.ForEach(damage.Forget);
            Finish();
        }
        else if (_ticks > _retryTick && snapshots.Saving.IsCompleted && node.AppliedIndex >= snapshots.RequiredIndex)
        {
            RequestSnapshot(); // The segment or the snapshot has failed.
        }
        else if (node.Last.Index < snapshots.RequiredIndex)
        {
            node.Propose(ReadOnlyMemory<byte>.Empty);
        }
    }

    private void AwaitLog()
    {
        if (!node.Abstains)
        {
            _job.Start(() => wal.RunAsync(() =>
            {
                directory.Wal.Sync(); // Only a durable log may end the abstention of later starts.
                directory.Repairs.Finish(RepairStage.FetchLog);
            }));
            Finish();
        }
        else if (node.UnheardVoters.Count > 0 && _ticks > PollTimeoutsMax * options.ElectionTicks)
        {
            throw Restart("this member has lost its log, and must hear from every other voter before it goes on. No response from "
                + $"{string.Join(", ", node.UnheardVoters)}: start them, or remove them from the cluster");
        }
    }

    private void Finish()
    {
        if (damage.List().Count == 0)
        {
            MemberLog.RepairFinished(logger);
        }

        _hasAttempt = false;
        status.Finish();
        Enter(RepairStep.None, reason: null);
    }

    private async Task TryRunAsync(Action work, Action<ILogger, string> logFailure)
    {
        try
        {
            await options.Threads.Run(work);
        }
        catch (IOException failure)
        {
            logFailure(logger, failure.Message);
        }
    }

    private static MemberStartException Restart(string reason) => new(reason) { IsRepairRefused = true };
}
