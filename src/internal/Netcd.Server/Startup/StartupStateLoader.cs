using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Netcd010;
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

/// <summary>Takes the step of the <see cref="StartTable"/>: it founds a cluster, joins one, continues, or forces a new one.</summary>
internal sealed class StartupStateLoader(
    MemberOptions options, DataDirectory directory, WalOwnerCheck owner, IClusterInquiry inquiry, TimeProvider time, ILogger logger)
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
        StartupState start;
        var found = new StartFindings { HasData = false, Joins = options.JoinsExisting, Peers = PeerVerdict.Unasked };
        if (StartTable.Choose(found).Step == StartStep.Join)
        {
            var joining = await new ClusterJoiner(options, inquiry, logger).DiscoverAsync(cancellationToken);
            directory.Startup.CreateIn(joining.Dialect, joining.Identity);
            Follow(joining.Survey.EtcdRelease, from: 1);
            start = new StartupState
            {
                Identity = joining.Identity,
                State = new PersistedRaftState(),
                Applied = new AppliedState(),
                JoinedMembers = joining.Members,
                Survey = joining.Survey,
            };
        }
        else
        {
            var bootstrap = ClusterBootstrap.Plan(options);
            var peers = await new StartInquiry(options, inquiry)
                .AskInitialMembersAsync(bootstrap, directory.Witnesses, time, logger, cancellationToken);
            if (StartTable.Choose(found with { Peers = peers.Verdict }).Step == StartStep.Refuse)
            {
                throw new MemberStartException(peers.Verdict == PeerVerdict.KnownEarlier
                    ? $"member {bootstrap.Identity.Member} has already been bootstrapped: {options.DataDirectory} is empty, but the member "
                    + $"at {peers.Url} knew it at an earlier start, and may still have the data. \"netcdctl recover\" gives the steps. To "
                    + $"give that data up, start that member empty too, or delete the files {WitnessMarkers.Prefix}* in this directory."
                    : $"member {bootstrap.Identity.Member} has already been bootstrapped: the member at {peers.Url} knows it, but "
                    + $"{options.DataDirectory} is empty. Start it with the data directory that it had; if that is lost, "
                    + "start it once with --rejoin, which removes the member and adds it again. Without a quorum, "
                    + "\"netcdctl recover\" gives the steps.");
            }

            var survey = await PeerSurvey.TakeAsync(peers.Running, inquiry, SurveyTimeout, cancellationToken);
            directory.Create(bootstrap.Identity);
            Follow(survey.EtcdRelease, from: 1);
            start = new StartupState
            {
                Identity = bootstrap.Identity,
                State = bootstrap.Write(directory),
                Applied = new AppliedState(),
                Survey = survey,
            };
        }

        RecordFlags();
        MemberLog.Starting(logger, start.Identity.Member, start.Identity.Cluster);
        return start;
    }

    private async Task<StartupState> RestartAsync(CancellationToken cancellationToken)
    {
        var (identity, state, applied) = MemberRecovery.Recover(directory, options, logger);
        state = state with { Entries = CanonicalEntries.Of(state.Entries, out var lastAmbiguous) };
        var releases = new EtcdReleaseHistory(directory.EtcdReleases);
        applied.Cluster.LearnersMax = options.LearnersMax;
        var recovered = PreviewLog(state, applied, releases);
        var (forces, newer) = await DecideAsync(identity, state, recovered.View, cancellationToken);
        var stored = state;
        if (forces)
        {
            state = ForceNewClusterRewriter.CommitAll(newer.AppendTo(state), identity.Member);
            recovered = PreviewLog(state, applied, releases);
        }
        else
        {
            owner.Run(identity.Member, state, recovered.View); // Not before a forced start: the log of a backup has a new member ID.
        }

        var survey = forces ? PeerSurvey.None : await SurveyAsync(identity, recovered.View, cancellationToken);
        if (options.CorruptionChecks.ChecksAtStart && !forces
            && directory is { KeepsV3Data: true, Startup.IsFromEtcd: true })
        {
            // An etcd's db is current. That of netcd 0.1.0 may be far behind the log, so the member checks that after the replay.
            var peers = new PeerHashes(identity.Member, identity.Cluster, () => recovered.View, inquiry);
            await InitialCorruptionCheck.RunAsync(applied.V3Store, peers, options.RequestTimeout, logger, cancellationToken);
        }

        directory.Startup.BeginWriting(); // Every check has passed.
        TakeOver(state, applied, recovered.View, releases, survey);
        directory.Startup.CompleteSnapshot(SnapshotData.Encode); // After this, the log no longer looks like an etcd's.
        if (applied.HasInactiveUsers)
        {
            MemberLog.HasInactiveUsers(logger, directory.BackendPath);
        }

        var start = new StartupState
        {
            Identity = identity,
            State = state,
            Applied = applied,
            LastLoggedIndex = state.HardState.Commit,
            LastAmbiguousIndex = lastAmbiguous,
            Survey = survey,
        };
        if (state.Snapshot.Index > 0)
        {
            MemberLog.Recovered(logger, state.Snapshot.Index);
        }

        if (forces)
        {
            var forced = ForceNewClusterRewriter.Rewrite(options, directory, identity, stored, state, recovered, logger);
            directory.Repairs.Finish(RepairStage.DropLog); // It had not begun.
            RecordFlags();
            return start with { State = forced };
        }

        RecordFlags();
        if (ClusterBootstrap.IsUnfinished(state, options))
        {
            start = await ResumeFirstStartAsync(start, cancellationToken);
        }
        else if (!recovered.Configuration.Contains(identity.Member) && !recovered.View.Removed.Contains(identity.Member))
        {
            MemberLog.NotAmongMembers(logger, identity.Member, identity.Cluster);
        }

        MemberLog.Restarting(logger, identity.Member, identity.Cluster, start.State.HardState.Commit);
        return start;
    }

    /// <summary>Records whose rules hold for the next entries. They change if an etcd was the last to use the directory.</summary>
    private void TakeOver(PersistedRaftState state, AppliedState applied, ClusterView view, EtcdReleaseHistory releases, PeerSurvey survey)
    {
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
        var history = last.Term > ClusterBootstrap.BootstrapTerm ? (saved.Value != 0 ? saved : default)
            : last.Index > 0 && directory.KeepsV3Data ? new HistoryId((ulong)start.Applied.V3Store.CurrentRevision, Value: 0)
            : default;
        directory.Markers.SetHistory(history.Value != 0 || history.IsFreshRestore ? history : default);
        return history;
    }

    /// <summary>Finds the members and the version that the log leads to, and refuses a log that this member cannot apply.</summary>
    private RecoveredMembership PreviewLog(PersistedRaftState state, AppliedState applied, EtcdReleaseHistory releases)
    {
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

    /// <summary>Returns whether a member with data forces a new cluster, and with which writes of its backup.</summary>
    private async Task<(bool Forces, BackupCatchUp Newer)> DecideAsync(
        WalMetadata identity, PersistedRaftState state, ClusterView view, CancellationToken cancellationToken)
    {
        var found = new StartFindings
        {
            HasData = true,
            Forcing = options.Forcing,
            LastForcing = directory.Markers.WasForcedDespiteQuorum ? Forcing.DespiteQuorum
                : directory.Startup.WasForced ? Forcing.UnlessQuorum
                : Forcing.None,
            HasForced = directory.BackupTimelines.ReadForcedIndex() > 0,
            HasPeers = view.Members.Keys.Any(id => id != identity.Member),
            IsStandby = view.Members.GetValueOrDefault(identity.Member) is { IsLearner: true },
            Peers = PeerVerdict.Unasked,
            Backup = BackupLead.Unread,
        };
        string[] running = [];
        var newer = BackupCatchUp.None;
        if (StartTable.Choose(found).Step == StartStep.AskPeers)
        {
            (found, running) = await new StartInquiry(options, inquiry).AskMembersAsync(found, identity, view, cancellationToken);
        }

        // After a power cut, leftover flags look like the next failover. Only one of two voters surely has all writes.
        if (found is { LastForcing: Forcing.DespiteQuorum, IsCopy: false } && StartTable.Choose(found).Step == StartStep.Force
            && view.Members.Values.Count(static member => !member.IsLearner) > 2)
        {
            MemberLog.WaitsBeforeForcingAgain(logger);
            found = await new StartInquiry(options, inquiry).WaitForQuorumAsync(found, identity, view, time, cancellationToken);
        }

        if (StartTable.Choose(found).Step == StartStep.ReadBackup)
        {
            newer = await BackupCatchUp.ReadAsync(options, directory.BackupTimelines, state, time, logger);
            found = found with { Backup = newer.Lead };
        }

        var (step, reason) = StartTable.Choose(found);
        Invariant.Holds(step is not (StartStep.AskPeers or StartStep.ReadBackup));
        Invariant.Holds(directory.Startup.IsOnlyRead);
        if (step == StartStep.Refuse)
        {
            throw new MemberStartException($"--force-new-cluster is refused: {ExplainRefusal(found, identity.Cluster, running, newer)}");
        }

        if (reason is not null && !found.HasPeers)
        {
            MemberLog.TakeFlagAway(logger);
        }
        else if (reason is not null)
        {
            if (directory.Repairs.IsUnfinished)
            {
                throw new MemberStartException(
                    $"--force-new-cluster is refused, since {reason}. The repair of {options.DataDirectory} goes on without that flag.");
            }

            options.Guards.Report(Guard.LeftoverForce);
            MemberLog.DoesNotForce(logger, reason);
        }

        if (step == StartStep.ForceWithBackup)
        {
            MemberLog.ForcesWithBackup(logger, newer.Entries.Count);
        }

        return (step != StartStep.Continue, newer);
    }

    private static string ExplainRefusal(StartFindings found, ClusterId cluster, string[] running, BackupCatchUp newer) =>
        newer.Problem is { } problem
            ? $"this standby cannot get the newer writes of its backup: {problem} Nothing was changed. \"netcdctl recover\" gives the "
                + "steps that keep them, and --force-despite-quorum gives them up."
        : found.LastForcing >= found.Forcing
            ? "it is left over, unless this is a copy of the member; nothing was changed. The member itself needs its peer URL in "
                + "--initial-advertise-peer-urls, and a copy an address of its own in --listen-peer-urls."
        : $"{running.Length} other member{(running.Length == 1 ? "" : "s")} of cluster {cluster} ({string.Join(", ", running)}) can elect "
            + "a leader with this one; they would be removed from it, and what only they have would be lost. Take --force-new-cluster "
            + "away, and this member continues with them. If it must leave them, add --force-despite-quorum; nothing was changed.";

    /// <summary>Lets the next start see that the same flags are left over. A pod decides by itself whether it insists.</summary>
    private void RecordFlags()
    {
        directory.Startup.WasForced = options.ForceNewCluster || options.ForcesOnce;
        directory.Markers.WasForcedDespiteQuorum = options is { Forcing: Forcing.DespiteQuorum, ForcesOnce: false };
    }

    /// <summary>Asks the peers for their versions, if one may be etcd 3.5 or later.</summary>
    private async Task<PeerSurvey> SurveyAsync(WalMetadata identity, ClusterView view, CancellationToken cancellationToken)
    {
        var mayBeEtcd35 = view.Features.AdmitsEtcd36 || directory.Startup.IsFromEtcd
            || EtcdFeatures.Of(new EtcdReleaseHistory(directory.EtcdReleases).Latest).AdmitsEtcd36;
        return mayBeEtcd35
            ? await PeerSurvey.TakeAsync(view.Members.Remove(identity.Member).Values, inquiry, SurveyTimeout, cancellationToken)
            : PeerSurvey.None;
    }

    private void Follow(Version? etcdRelease, ulong from)
    {
        if (etcdRelease is not null && directory.KeepsV3Data)
        {
            new EtcdReleaseHistory(directory.EtcdReleases).Follow(from, etcdRelease);
        }
    }

    /// <summary>Resumes a first start that was interrupted before anything was acknowledged.</summary>
    private async Task<StartupState> ResumeFirstStartAsync(StartupState interrupted, CancellationToken cancellationToken)
    {
        if (!options.JoinsExisting)
        {
            return interrupted with
            {
                State = ClusterBootstrap.Plan(options).Finish(options, directory, interrupted.Identity),
                Applied = new AppliedState(), // Nothing that was recovered is valid.
            };
        }

        var joining = await new ClusterJoiner(options, inquiry, logger).DiscoverAsync(cancellationToken);
        Follow(joining.Survey.EtcdRelease, from: 1);
        return joining.Identity == interrupted.Identity
            ? interrupted with { JoinedMembers = joining.Members, Survey = joining.Survey }
            : throw ClusterBootstrap.IdentityMismatch(options, interrupted.Identity, joining.Identity);
    }
}
