using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Repair;
using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Repair;
using Netcd.Server.Snapshots;
using Netcd.Server.Storage;

namespace Netcd.Server.Driver;

/// <summary>Repairs the damage that a running member reports, and finishes what its start has begun (decision 72). Driver only.</summary>
internal sealed class Repairer(
    RaftNode node,
    DataDirectory directory,
    WalQueue wal,
    MvccStore store,
    ClusterMembership membership,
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

    /// <summary>So many mended leaves count as one attempt. Then the whole file is replaced.</summary>
    private const int LeavesPerAttempt = 32;

    /// <summary>How often it looks for damaged files that have been kept long enough.</summary>
    private static readonly TimeSpan ExpiryInterval = TimeSpan.FromMinutes(10);

    private readonly OutvotingAlarm _alarm = new(node.Id, directory, wal, store, damage);
    private Phase _phase = node.AwaitsState ? Phase.FetchingState : status.IsRepairing ? Phase.FetchingLog : Phase.Idle;
    private Task<bool> _step = Task.FromResult(true); // What the phase waits for on the disk.
    private long _handledCount;
    private int _ticks;
    private int _leavesLeft;
    private Damage? _leaf; // The one that is being mended.
    private bool _isWornOut; // Whether this db has used up its leaves.
    private long _expiredAt = time.GetTimestamp();

    private enum Phase
    {
        Idle,

        /// <summary>The attempt is being counted.</summary>
        Beginning,
        FetchingValues,
        FetchingState,
        FetchingLog,

        /// <summary>Memory has all that a damaged segment or snapshot file had. A new snapshot makes the file obsolete.</summary>
        Renewing,
        GivenUp,
    }

    /// <summary>Whether the state may be copied to a member that repairs itself.</summary>
    public bool IsSound => !node.IsRestoring && !node.Abstains && !IsDamaged(DamagedPart.Backend) && !_alarm.CastsDoubt;

    /// <summary>Whether an entry that needs a damaged value can wait for it.</summary>
    public bool WillFetch => options.Repairs && CanFetch && _phase != Phase.GivenUp;

    public void Tick()
    {
        _ticks++;
        if (_alarm.Tick(canRepair: options.Repairs && !membership.IsAlone))
        {
            CancelFetch();
        }

        if (_step.IsCompleted)
        {
            Advance(isStepDone: _step.GetAwaiter().GetResult()); // It is complete. This rethrows any unhandled failure.
        }

        status.IsPaused = _phase == Phase.FetchingState && node.IsRestoring;
    }

    /// <summary>Any received snapshot replaces <c>db</c> and the snapshot file.</summary>
    public void OnSnapshotInstalled()
    {
        damage.Forget(DamagedPart.Backend);
        damage.Forget(DamagedPart.Snapshot);
        _alarm.OnSnapshotInstalled();
        _leavesLeft = 0;
        _isWornOut = false;
        if (_phase == Phase.FetchingState)
        {
            Finish();
        }
    }

    private void Advance(bool isStepDone)
    {
        switch (_phase)
        {
            case Phase.Idle when options.Repairs && damage.Count != _handledCount:
                Begin();
                break;
            case Phase.GivenUp when status.RecentCount < RepairFiles.AttemptsPerDayMax:
                Begin();
                break;
            case Phase.Idle or Phase.GivenUp when time.GetElapsedTime(_expiredAt) >= ExpiryInterval:
                _step = ExpireAsideAsync();
                break;
            case Phase.Beginning when isStepDone:
                Choose();
                break;
            case Phase.Beginning when IsRetryDue:
                Begin();
                break;
            case Phase.Renewing when IsRetryDue && (CanFetch || damage.Count != _handledCount):
                _handledCount = damage.Count;
                Choose(); // The new damage is part of this attempt.
                break;
            case Phase.FetchingValues:
                AwaitValues();
                break;
            case Phase.FetchingState when MustRestart():
                throw new MemberStartException("db is damaged, and no peer sends one on request. This member starts again to get one")
                {
                    IsRepairRefused = true,
                };
            case Phase.FetchingState:
                fetcher.Tick();
                KeepMending();
                break;
            case Phase.FetchingLog:
                AwaitLog();
                break;
            case Phase.Renewing:
                Renew();
                break;
        }
    }

    private void Begin()
    {
        _handledCount = damage.Count;
        status.IsRepairing = CanFetch || IsDamaged(DamagedPart.Wal) || IsDamaged(DamagedPart.Snapshot);
        if (!status.IsRepairing)
        {
            Enter(Phase.Idle);
        }
        else if (_leavesLeft > 0 && status.RecentCount > 0 && CanFetch)
        {
            Choose();
        }
        else
        {
            _leavesLeft = _isWornOut ? 0 : LeavesPerAttempt;
            _step = CountAttemptAsync();
            Enter(Phase.Beginning);
        }
    }

    private async Task<bool> CountAttemptAsync()
    {
        try
        {
            var isAllowed = false;
            await options.Threads.Run(() =>
            {
                isAllowed = directory.Repairs.TryBegin(time.GetUtcNow());
                status.SetAttempts(directory.Repairs.ListAttempts());
            });
            if (!isAllowed)
            {
                MemberLog.RepairGivesUp(logger, RepairFiles.TooManyAttempts);
                status.IsRepairing = false;
            }

            return true;
        }
        catch (IOException failure)
        {
            MemberLog.RepairGivesUp(logger, $"{failure.Message} It will try again");
            return false;
        }
    }

    /// <summary>A snapshot of its own needs a commit to <c>db</c>, so that comes first.</summary>
    private void Choose()
    {
        if (!status.IsRepairing)
        {
            _leavesLeft = 0; // That attempt was not granted.
            Enter(Phase.GivenUp);
        }
        else if (CanFetch && _leavesLeft > 0 && ListDamage(DamagedPart.Backend).All(static place => place.Revisions is not null))
        {
            MemberLog.RepairFetchesValues(logger);
            _isWornOut = --_leavesLeft == 0;
            _leaf = ListDamage(DamagedPart.Backend).First();
            values.Begin(_leaf);
            Enter(Phase.FetchingValues);
        }
        else if (CanFetch)
        {
            FetchState();
        }
        else if (!IsDamaged(DamagedPart.Wal) && !IsDamaged(DamagedPart.Snapshot))
        {
            Finish(); // A leader's snapshot has come meanwhile.
        }
        else
        {
            MemberLog.RepairRenews(logger);
            _step = wal.RunAsync(directory.Wal.BeginSegment);
            snapshots.RequiredIndex = Math.Max(snapshots.RequiredIndex, node.Last.Index + 2); // Past the first entry of that segment.
            Enter(Phase.Renewing);
        }
    }

    private void AwaitValues()
    {
        var leaf = _leaf!; // Set with the phase.
        if (values.IsDone || (values.HasFailed && !CanFetch))
        {
            damage.Forget(leaf);
            Finish();
        }
        else if (values.HasFailed)
        {
            FetchState();
        }
        else
        {
            values.Tick(leaf);
        }
    }

    private void FetchState()
    {
        MemberLog.RepairFetchesState(logger);
        directory.Repairs.KeepDamagedBackend();
        Enter(Phase.FetchingState);
    }

    /// <summary>A peer that had no snapshot to send, or was down, may have the values.</summary>
    private void KeepMending()
    {
        if (_leaf is not { } leaf || node.IsRestoring)
        {
            return;
        }

        if (values.IsDone)
        {
            directory.Repairs.KeepDamagedBackend(keeps: false);
            damage.Forget(leaf);
            Finish();
        }
        else if (_ticks % options.ElectionTicks == 0)
        {
            values.Tick(leaf);
        }
    }

    /// <summary>etcds send a snapshot only to a member without a log. A start drops that, if it meets the damage too.</summary>
    private bool MustRestart() =>
        options.RestartsForRepair && node.Role != RaftRole.Leader && ListDamage(DamagedPart.Backend).Any(static place => place.Offset >= 0)
        && prober.Read().RepairOnlyAsLeaders;

    private void Renew()
    {
        if (snapshots.SavedIndex >= snapshots.RequiredIndex)
        {
            damage.Forget(DamagedPart.Wal);
            damage.Forget(DamagedPart.Snapshot);
            Finish();
        }
        else if (IsRetryDue && node.AppliedIndex >= snapshots.RequiredIndex)
        {
            snapshots.RequiredIndex = node.AppliedIndex + 1; // That snapshot has failed.
            Enter(Phase.Renewing);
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
            _step = wal.RunAsync(() =>
            {
                directory.Wal.Sync(); // Only a durable log may end the abstention of later starts.
                directory.Repairs.Finish(RepairStep.FetchLog);
            });
            Finish();
        }
        else if (node.UnheardWitnesses.Count > 0 && _ticks > PollTimeoutsMax * options.ElectionTicks)
        {
            throw new MemberStartException(
                $"this member has lost its log, and must hear from every other voter before it goes on. No response from "
                + $"{string.Join(", ", node.UnheardWitnesses)}: start them, or remove them from the cluster")
            {
                IsRepairRefused = true,
            };
        }
    }

    private void Finish()
    {
        if (damage.List().Count == 0)
        {
            MemberLog.RepairFinished(logger);
        }

        fetcher.Reset();
        _leaf = null;
        _handledCount = -1; // Other damage may be left.
        status.Finish();
        Enter(Phase.Idle);
    }

    private void Enter(Phase phase)
    {
        _phase = phase;
        _ticks = 0;
    }

    /// <summary>Ends a fetch whose only reason was an alarm that is now disarmed.</summary>
    private void CancelFetch()
    {
        if (_phase == Phase.FetchingState && !CanFetch && !node.IsRestoring)
        {
            directory.Repairs.KeepDamagedBackend(keeps: false);
            fetcher.Reset();
            _leaf = null;
            _handledCount = -1; // Other damage may be left.
            status.IsRepairing = false;
            Enter(Phase.Idle);
        }
    }

    private async Task<bool> ExpireAsideAsync()
    {
        _expiredAt = time.GetTimestamp();
        try
        {
            await options.Threads.Run(() => directory.Repairs.ExpireAside(time.GetUtcNow()));
        }
        catch (IOException failure)
        {
            MemberLog.DamagedFilesStay(logger, failure.Message);
        }

        return true;
    }

    private bool IsRetryDue => _ticks > RetryTimeouts * options.ElectionTicks && snapshots.Saving.IsCompleted;

    private bool CanFetch => IsDamaged(DamagedPart.Backend) && !membership.IsAlone;

    private bool IsDamaged(DamagedPart part) => ListDamage(part).Any();

    private IEnumerable<Damage> ListDamage(DamagedPart part) => damage.List().Where(place => place.Part == part);
}
