using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.OldData;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Repair;
using Netcd.Server.State;
using Netcd.Server.V3.Corruption;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Takes the step of the <see cref="StartTable"/>: it bootstraps a cluster, joins one, continues, or forces a new one.</summary>
internal sealed class StartupStateLoader(
    MemberOptions options, DataDirectory directory, StartPlanner planner, WalOwnerCheck owner, IClusterInquiry inquiry, ILogger logger)
{
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(1);

    public async Task<StartupState> LoadAsync(CancellationToken cancellationToken)
    {
        var start = await (directory.Startup.IsInitialized ? RestartAsync(cancellationToken) : InitializeAsync(cancellationToken));
        directory.Witnesses.Clear();
        return start with { History = FindHistory(start) };
    }

    /// <summary>Loads what is left of a member whose damaged files were set aside.</summary>
    public StartupState Load(RepairPlan plan)
    {
        var applied = new AppliedState();
        var state = new PersistedRaftState();
        if (!directory.Startup.IsInitialized)
        {
            directory.Startup.CreateIn(Dialect.Etcd34, plan.Identity);
        }
        else if (plan.Stage == RepairStage.FetchState)
        {
            var log = directory.Startup.ReadLog(plan.LogStart);
            state = new PersistedRaftState { Snapshot = plan.LogStart, HardState = log.State, Entries = log.Entries, LacksState = true };
            directory.Startup.BeginWriting();
        }
        else
        {
            (_, state, applied) = MemberRecovery.Recover(directory, options, logger);
            directory.Startup.BeginWriting();
            directory.Startup.CompleteSnapshot(SnapshotData.Encode);
        }

        if (new EtcdReleaseHistory(directory.EtcdReleases).Latest is null)
        {
            Follow(plan.Survey.EtcdRelease, from: 1);
        }

        MemberLog.Restarting(logger, plan.Identity.Member, plan.Identity.Cluster, state.HardState.Commit);
        return new StartupState
        {
            Identity = plan.Identity,
            State = state with
            {
                Entries = CanonicalEntries.Of(state.Entries, out var lastAmbiguous),
                PolledVoters = plan.Stage == RepairStage.FetchLog ? plan.OtherVoters : [],
            },
            Applied = applied,
            LastAmbiguousIndex = lastAmbiguous,
            JoinedMembers = plan.Members,
            Survey = plan.Survey,
            IsRepair = true,
            History = directory.Markers.ReadHistory() is { Value: not 0 } history ? history : default,
        };
    }

    private async Task<StartupState> InitializeAsync(CancellationToken cancellationToken)
    {
        var (step, _) = await planner.PlanAsync(stored: null, new PersistedRaftState(), cancellationToken);
        var start = await (step == StartStep.Join
            ? JoinAsync(interrupted: null, cancellationToken)
            : BootstrapAsync(interrupted: null, cancellationToken));
        RecordFlags();
        MemberLog.Starting(logger, start.Identity.Member, start.Identity.Cluster);
        return start;
    }

    private async Task<StartupState> JoinAsync(StartupState? interrupted, CancellationToken cancellationToken)
    {
        var joined = await new ClusterJoiner(options, inquiry, logger).DiscoverAsync(cancellationToken);
        return Create(joined.Identity, joined.Dialect, joined.Survey, interrupted) with { JoinedMembers = joined.Members };
    }

    private async Task<StartupState> BootstrapAsync(StartupState? interrupted, CancellationToken cancellationToken)
    {
        if (interrupted is null && !options.LostProtections.IsEmpty)
        {
            throw new MemberStartException(
                $"a new cluster does not start without a protection that was asked for: {string.Join("; ", options.LostProtections)}");
        }

        var bootstrap = ClusterBootstrap.Plan(options);
        var survey = interrupted?.Survey ?? await ProbedPeers.TakeAsync(planner.Running, inquiry, SurveyTimeout, cancellationToken);
        var start = Create(bootstrap.Identity, directory.Dialect, survey, interrupted);
        return start with { State = bootstrap.Write(directory), Applied = new AppliedState() };
    }

    /// <summary>Creates the WAL, unless a first start has done that and was interrupted before it acknowledged anything.</summary>
    private StartupState Create(WalMetadata identity, Dialect dialect, ProbedPeers survey, StartupState? interrupted)
    {
        if (interrupted is not { Identity: var stored })
        {
            directory.Startup.CreateIn(dialect, identity);
        }
        else if (stored != identity)
        {
            throw new MemberStartException(
                $"the data directory {options.DataDirectory} was initialized for member {stored.Member} of cluster {stored.Cluster} "
                + $"and holds nothing else, but the flags describe member {identity.Member} of cluster {identity.Cluster}. "
                + "Delete the directory, or start it with the flags it was initialized with.");
        }

        Follow(survey.EtcdRelease, from: 1);
        return (interrupted ?? new StartupState { Identity = identity, Applied = new AppliedState() }) with { Survey = survey };
    }

    private async Task<StartupState> RestartAsync(CancellationToken cancellationToken)
    {
        var (identity, state, applied) = MemberRecovery.Recover(directory, options, logger);
        applied.Cluster.LearnersMax = options.LearnersMax;
        state = state with { Entries = CanonicalEntries.Of(state.Entries, out var lastAmbiguous) };
        var start = new StartupState { Identity = identity, State = state, Applied = applied, LastAmbiguousIndex = lastAmbiguous };
        var recovered = PreviewLog(state, applied);
        var stored = new StoredMembership(identity, recovered.View);
        var (step, reason) = await planner.PlanAsync(stored, state, cancellationToken);
        if (reason is not null)
        {
            ReportLeftoverForce(reason, stored);
        }

        return step == StartStep.Force ? Force(start) : await ContinueAsync(start, recovered, cancellationToken);
    }

    private void ReportLeftoverForce(string reason, StoredMembership stored)
    {
        if (stored.PeerUrls is [])
        {
            MemberLog.TakeFlagAway(logger);
            return;
        }

        if (directory.Repairs.IsUnfinished)
        {
            throw new MemberStartException(
                $"--force-new-cluster is refused, since {reason}. The repair of {options.DataDirectory} goes on without that flag.");
        }

        options.Guards.Report(Guard.LeftoverForce);
        MemberLog.DoesNotForce(logger, reason);
    }

    /// <summary>It does not check whose log it is: that of a backup has a new member ID.</summary>
    private StartupState Force(StartupState stored)
    {
        var state = ForceNewClusterRewriter.CommitAll(planner.Newer.AppendTo(stored.State), stored.Identity.Member);
        var recovered = PreviewLog(state, stored.Applied);
        var start = BeginWriting(stored with { State = state }, recovered.View);
        var forced = ForceNewClusterRewriter.Rewrite(options, directory, start.Identity, stored.State, state, recovered, logger);
        directory.Repairs.Finish(RepairStage.DropLog); // It had not begun.
        RecordFlags();
        return start with { State = forced };
    }

    private async Task<StartupState> ContinueAsync(StartupState start, RecoveredMembership recovered, CancellationToken cancellationToken)
    {
        var identity = start.Identity;
        owner.Run(identity.Member, start.State, recovered.View);
        var survey = await SurveyAsync(identity, recovered.View, cancellationToken);
        if (options.CorruptionChecks.ChecksAtStart && directory is { KeepsV3Data: true, Startup.IsFromEtcd: true })
        {
            // An etcd's db is current. That of netcd 0.1.0 may be far behind the log, so the member checks that after the replay.
            var peers = new PeerHashes(identity.Member, identity.Cluster, () => recovered.View, inquiry);
            await InitialCorruptionCheck.RunAsync(start.Applied.V3Store, peers, options.RequestTimeout, logger, cancellationToken);
        }

        var published = recovered.View.Members.Count > 1 ? OwnPublication.FindIndex(start) : null;
        start = BeginWriting(start with { Survey = survey, PublishedIndex = published }, recovered.View);
        RecordFlags();
        if (ClusterBootstrap.IsUnfinished(start.State, options))
        {
            start = await (options.JoinsExisting ? JoinAsync(start, cancellationToken) : BootstrapAsync(start, cancellationToken));
        }
        else if (!recovered.Configuration.Contains(identity.Member) && !recovered.View.Removed.Contains(identity.Member))
        {
            MemberLog.NotAmongMembers(logger, identity.Member, identity.Cluster);
        }

        MemberLog.Restarting(logger, identity.Member, identity.Cluster, start.State.HardState.Commit);
        return start;
    }

    /// <summary>Call it once every check has passed.</summary>
    private StartupState BeginWriting(StartupState start, ClusterView view)
    {
        directory.Startup.BeginWriting();
        TakeOver(start.State, start.Applied, view, start.Survey);
        directory.Startup.CompleteSnapshot(SnapshotData.Encode); // After this, the log no longer looks like an etcd's.
        if (start.Applied.HasInactiveUsers)
        {
            MemberLog.HasInactiveUsers(logger, directory.BackendPath);
        }

        if (start.State.Snapshot.Index > 0)
        {
            MemberLog.Recovered(logger, start.State.Snapshot.Index);
        }

        return start with { LastLoggedIndex = start.State.HardState.Commit };
    }

    /// <summary>Records whose rules hold for the next entries. They change if an etcd was the last to use the directory.</summary>
    private void TakeOver(PersistedRaftState state, AppliedState applied, ClusterView view, ProbedPeers survey)
    {
        var releases = new EtcdReleaseHistory(directory.EtcdReleases);
        var nextIndex = state.Snapshot.Index + (ulong)state.Entries.Count + 1;
        releases.FollowInChanges(nextIndex, releases.Latest);
        if (releases.Latest is not null && !directory.Startup.IsFromEtcd)
        {
            releases.IgnoreEmptyKeys(nextIndex);
        }

        if (directory.Startup.IsFromEtcd)
        {
            // The directory does not name the etcd's release. Only a running one does.
            var unknown = new Version(3, directory.Startup.IsFromEtcd37 ? 7 : view.ParsedVersion?.Minor ?? 0);
            Follow(survey.EtcdRelease ?? unknown, from: applied.ConsistentIndex + 1);
            directory.Markers.SetHistory(default); // The etcd may have followed any leader.
            MemberLog.TookOver(logger, applied.V3Store.CurrentRevision);
        }
    }

    /// <summary>A log without a leader's entry begins a history, whatever the directory held before.</summary>
    private HistoryId FindHistory(StartupState start)
    {
        var last = start.State.Entries is [.., var entry] ? entry.Id : start.State.Snapshot;
        var saved = directory.Markers.ReadHistory();
        var history = default(HistoryId);
        if (last.Term > ClusterBootstrap.BootstrapTerm)
        {
            if (saved.Value != 0)
            {
                history = saved;
            }
        }
        else if (last.Index > 0 && directory.KeepsV3Data)
        {
            history = new HistoryId((ulong)start.Applied.V3Store.CurrentRevision, Value: 0);
        }

        directory.Markers.SetHistory(history.Value != 0 || history.IsFreshRestore ? history : default);
        return history;
    }

    /// <summary>Finds the members and the version that the log leads to, and refuses a log that this member cannot apply.</summary>
    private RecoveredMembership PreviewLog(PersistedRaftState state, AppliedState applied)
    {
        var releases = new EtcdReleaseHistory(directory.EtcdReleases);
        var (recovered, commit) = (new RecoveredMembership(applied.Cluster.View, state.Configuration), state.HardState.Commit);
        SetVersion(recovered.View.Version);

        // Uncommitted entries will most likely be committed.
        foreach (var entry in state.Entries)
        {
            V3WriteCheck.Check(options.DataDirectory, entry, applied, directory.KeepsV3Data, options.AllowV3Keys);
            SetVersion(ClusterVersionEntry.Read(entry));
            if (entry.Type == EntryType.ConfChange && entry.Index <= commit)
            {
                recovered = recovered.With(entry, applied.Cluster, releases.ReleaseOfChangeAt(entry.Index));
            }
        }

        return recovered;

        void SetVersion(string? version)
        {
            if (version is not null)
            {
                VersionGate.Check(version, ReportedVersion.For(directory.Dialect));
                recovered = recovered with { View = recovered.View with { Version = version } };
            }
        }
    }

    /// <summary>Lets the next start see that the same flags are left over. A pod decides by itself whether it insists.</summary>
    private void RecordFlags()
    {
        directory.Startup.WasForced = options.ForceNewCluster || options.ForcesOnce;
        directory.Markers.WasForcedDespiteQuorum = options is { Forcing: Forcing.DespiteQuorum, ForcesOnce: false };
    }

    /// <summary>Asks the peers for their versions, if one may be etcd 3.5 or later.</summary>
    private async Task<ProbedPeers> SurveyAsync(WalMetadata identity, ClusterView view, CancellationToken cancellationToken)
    {
        var mayBeEtcd35 = view.Features.AdmitsEtcd36 || directory.Startup.IsFromEtcd
            || EtcdFeatures.Of(new EtcdReleaseHistory(directory.EtcdReleases).Latest).AdmitsEtcd36;
        return mayBeEtcd35
            ? await ProbedPeers.TakeAsync(view.Members.Remove(identity.Member).Values, inquiry, SurveyTimeout, cancellationToken)
            : ProbedPeers.None;
    }

    private void Follow(Version? etcdRelease, ulong from)
    {
        if (etcdRelease is not null && directory.KeepsV3Data)
        {
            new EtcdReleaseHistory(directory.EtcdReleases).Follow(from, etcdRelease);
        }
    }
}
