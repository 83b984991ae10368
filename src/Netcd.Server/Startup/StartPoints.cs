using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.State;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Chooses between founding a cluster, joining one, restarting, and going on alone.</summary>
internal sealed class StartPoints(
    MemberOptions options, DataDirectory directory, IClusterInquiry inquiry, ILogger logger)
{
    public Task<StartPoint> FindAsync(CancellationToken cancellationToken) =>
        directory.IsInitialized ? RestartAsync(cancellationToken) : BeginAsync(cancellationToken);

    private async Task<StartPoint> BeginAsync(CancellationToken cancellationToken)
    {
        StartPoint start;
        if (options.JoinsExisting)
        {
            var joining = await new Joining(options, inquiry, logger).AskAsync(cancellationToken);
            directory.CreateIn(joining.Dialect, joining.Identity);
            start = new StartPoint
            {
                Identity = joining.Identity,
                State = new RaftState(),
                Applied = new AppliedState(),
                Joined = joining.Members,
            };
        }
        else
        {
            var founding = FoundingCluster.Plan(options);
            await new BootstrappedBefore(inquiry).CheckAsync(founding, options, cancellationToken);
            directory.Create(founding.Identity);
            start = new StartPoint
            {
                Identity = founding.Identity,
                State = founding.Write(directory),
                Applied = new AppliedState(),
            };
        }

        Log.Starting(logger, start.Identity.Member, start.Identity.Cluster);
        return start;
    }

    private async Task<StartPoint> RestartAsync(CancellationToken cancellationToken)
    {
        var (identity, state, applied) = Restart.Recover(directory);
        if (!options.AllowV3Keys)
        {
            var entries = options.ForceNewCluster
                ? state.Entries.TakeWhile(entry => entry.Index <= state.HardState.Commit) // It drops the others.
                : state.Entries;
            V3Writes.CheckLog(entries, directory.KeepsV3Data);
        }

        var start = new StartPoint
        {
            Identity = identity,
            State = state,
            Applied = applied,
            ToldIndex = state.HardState.Commit,
        };
        var recovered = RecoveredMembership.Of(state, applied.Keys);
        if (state.Snapshot.Index > 0)
        {
            Log.Recovered(logger, state.Snapshot.Index);
        }

        if (options.ForceNewCluster)
        {
            if (!options.ForceDespiteQuorum)
            {
                await new LivingCluster(options, inquiry).CheckAsync(
                    identity, recovered.View, directory.WasForced, cancellationToken);
            }

            var forced = ForcedCluster.Rewrite(options, directory, identity, state, recovered, logger);
            directory.WasForced = true;
            return start with { State = forced };
        }

        directory.WasForced = false;
        if (FoundingCluster.IsUnfinished(state, options))
        {
            start = await FinishAsync(start, cancellationToken);
        }
        else if (!recovered.Configuration.Contains(identity.Member) && !recovered.View.Removed.Contains(identity.Member))
        {
            Log.NotAmongMembers(logger, identity.Member, identity.Cluster);
        }

        Log.Restarting(logger, identity.Member, identity.Cluster, start.State.HardState.Commit);
        return start;
    }

    /// <summary>Goes on where the very first start was cut short, before anything was promised to anybody.</summary>
    private async Task<StartPoint> FinishAsync(StartPoint begun, CancellationToken cancellationToken)
    {
        if (!options.JoinsExisting)
        {
            return begun with
            {
                State = FoundingCluster.Plan(options).Finish(options, directory, begun.Identity),
                Applied = new AppliedState(), // Nothing was recovered that would count.
            };
        }

        var joining = await new Joining(options, inquiry, logger).AskAsync(cancellationToken);
        return joining.Identity == begun.Identity
            ? begun with { Joined = joining.Members }
            : throw FoundingCluster.BegunForAnother(options, begun.Identity, joining.Identity);
    }
}
