using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Netcd010;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Repair;
using Netcd.Server.State;
using Netcd.Server.V3.Corruption;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Chooses between bootstrapping a cluster, joining one, restarting, and forcing a new cluster.</summary>
internal sealed class StartupStateLoader(
    MemberOptions options, DataDirectory directory, WalOwnerCheck owner, IClusterInquiry inquiry, ILogger logger)
{
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(1);

    public Task<StartupState> LoadAsync(CancellationToken cancellationToken) =>
        directory.Startup.IsInitialized ? RestartAsync(cancellationToken) : InitializeAsync(cancellationToken);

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
        };
    }

    private async Task<StartupState> InitializeAsync(CancellationToken cancellationToken)
    {
        StartupState start;
        if (options.JoinsExisting)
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
            var running = await new AlreadyBootstrappedCheck(inquiry).CheckAsync(bootstrap, options, cancellationToken);
            var survey = await PeerSurvey.TakeAsync(running, inquiry, SurveyTimeout, cancellationToken);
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

        directory.Startup.WasForced = options.ForcesOnce;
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
        owner.Run(identity.Member, state, recovered.View);
        var survey = await CheckPeersAsync(identity, recovered.View, cancellationToken);
        if (options is { CorruptionChecks.ChecksAtStart: true, ForceNewCluster: false }
            && directory is { KeepsV3Data: true, Startup.IsFromEtcd: true })
        {
            // An etcd's db is current. That of netcd 0.1.0 may be far behind the log, so the member checks that after the replay.
            var peers = new PeerHashes(identity.Member, identity.Cluster, () => recovered.View, inquiry);
            await InitialCorruptionCheck.RunAsync(applied.V3Store, peers, options.RequestTimeout, logger, cancellationToken);
        }

        directory.Startup.BeginWriting(); // Every check has passed.
        var nextIndex = state.Snapshot.Index + (ulong)state.Entries.Count + 1;
        releases.FollowInChanges(nextIndex, releases.Latest);
        if (releases.Latest is not null && !directory.Startup.IsFromEtcd)
        {
            releases.IgnoreEmptyKeys(nextIndex);
        }

        if (directory.Startup.IsFromEtcd)
        {
            // The directory does not name the etcd's release. Only a running one does.
            var unknown = new Version(3, directory.Startup.IsFromEtcd37 ? 7 : recovered.View.ParsedVersion?.Minor ?? 0);
            Follow(survey.EtcdRelease ?? unknown, from: applied.ConsistentIndex + 1);
            MemberLog.TookOver(logger, applied.V3Store.CurrentRevision);
        }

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

        if (options.ForceNewCluster)
        {
            var forced = ForceNewClusterRewriter.Rewrite(options, directory, identity, state, recovered, logger);
            directory.Startup.WasForced = true;
            directory.Repairs.Finish(RepairStage.DropLog); // It had not begun.
            return start with { State = forced };
        }

        directory.Startup.WasForced = options.ForcesOnce;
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

    /// <summary>Finds the members and the version that the log leads to, and refuses a log that this member cannot apply.</summary>
    private RecoveredMembership PreviewLog(PersistedRaftState state, AppliedState applied, EtcdReleaseHistory releases)
    {
        var (recovered, commit) = (new RecoveredMembership(applied.Cluster.View, state.Configuration), state.HardState.Commit);
        SetVersion(recovered.View.Version);

        // Uncommitted entries will most likely be committed, unless the flag discards them.
        foreach (var entry in state.Entries.TakeWhile(entry => !options.ForceNewCluster || entry.Index <= commit))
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

    /// <summary>Queries the peers before a restart: for their versions if one may be etcd 3.5 or later, or for a live quorum.</summary>
    private async Task<PeerSurvey> CheckPeersAsync(WalMetadata identity, ClusterView view, CancellationToken cancellationToken)
    {
        if (options.ForceNewCluster)
        {
            if (!options.ForceDespiteQuorum)
            {
                await new ForceNewClusterGuard(options, inquiry).CheckAsync(identity, view, directory.Startup.WasForced, cancellationToken);
            }

            return PeerSurvey.None;
        }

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
