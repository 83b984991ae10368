using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.State;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Chooses between bootstrapping a cluster, joining one, restarting, and forcing a new cluster.</summary>
internal sealed class StartupStateLoader(
    MemberOptions options, DataDirectory directory, IClusterInquiry inquiry, ILogger logger)
{
    public Task<StartupState> LoadAsync(CancellationToken cancellationToken) =>
        directory.IsInitialized ? RestartAsync(cancellationToken) : InitializeAsync(cancellationToken);

    private async Task<StartupState> InitializeAsync(CancellationToken cancellationToken)
    {
        StartupState start;
        if (options.JoinsExisting)
        {
            var joining = await new ClusterJoiner(options, inquiry, logger).DiscoverAsync(cancellationToken);
            directory.CreateIn(joining.Dialect, joining.Identity);
            start = new StartupState
            {
                Identity = joining.Identity,
                State = new PersistedRaftState(),
                Applied = new AppliedState(),
                JoinedMembers = joining.Members,
            };
        }
        else
        {
            var bootstrap = ClusterBootstrap.Plan(options);
            await new AlreadyBootstrappedCheck(inquiry).CheckAsync(bootstrap, options, cancellationToken);
            directory.Create(bootstrap.Identity);
            start = new StartupState
            {
                Identity = bootstrap.Identity,
                State = bootstrap.Write(directory),
                Applied = new AppliedState(),
            };
        }

        MemberLog.Starting(logger, start.Identity.Member, start.Identity.Cluster);
        return start;
    }

    private async Task<StartupState> RestartAsync(CancellationToken cancellationToken)
    {
        var (identity, state, applied) = MemberRecovery.Recover(directory);
        var entries = options.ForceNewCluster
            ? state.Entries.TakeWhile(entry => entry.Index <= state.HardState.Commit) // The flag discards uncommitted entries.
            : state.Entries;
        V3WriteCheck.CheckLog(entries, applied, directory.KeepsV3Data, options.AllowV3Keys);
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
        };
        var recovered = RecoveredMembership.Of(state, applied.Keys);
        if (state.Snapshot.Index > 0)
        {
            MemberLog.Recovered(logger, state.Snapshot.Index);
        }

        if (options.ForceNewCluster)
        {
            if (!options.ForceDespiteQuorum)
            {
                await new ForceNewClusterGuard(options, inquiry).CheckAsync(
                    identity, recovered.View, directory.WasForced, cancellationToken);
            }

            var forced = ForceNewClusterRewriter.Rewrite(options, directory, identity, state, recovered, logger);
            directory.WasForced = true;
            return start with { State = forced };
        }

        directory.WasForced = false;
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
        return joining.Identity == interrupted.Identity
            ? interrupted with { JoinedMembers = joining.Members }
            : throw ClusterBootstrap.IdentityMismatch(options, interrupted.Identity, joining.Identity);
    }
}
