using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Leadership;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Membership;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Snapshots;
using Netcd.Transport;

namespace Netcd.Server.Startup;

/// <summary>Publishes this member's name and client URLs to the cluster, retrying until it succeeds.</summary>
internal sealed class AttributePublisher(
    ClusterMembership membership,
    VersionChoice versionChoice,
    ClusterProposer proposals,
    SnapshotInstaller snapshots,
    LeaderObserver leaders,
    IPeerTransport peers,
    MemberLifetime life,
    MemberOptions options,
    TimeProvider time,
    ILogger logger)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _startedWithoutQuorum = options.Threads.CreateWaiter();

    /// <summary>See <see cref="Member.StartedWithoutQuorum"/>.</summary>
    public Task StartedWithoutQuorum => _startedWithoutQuorum.Task;

    /// <summary>Called once the attributes are applied, and with them all that was committed before the start.</summary>
    public required Action OnCaughtUp { get; init; }

    public required HistoryGate History { get; init; }

    public required LeaderContact Contact { get; init; }

    public required JoinProgress Progress { get; init; }

    /// <summary>Completes when the attributes are applied. Throws if the member stops first.</summary>
    public async Task RunAsync()
    {
        var publishing = PublishAsync();
        var version = membership.IsAlone ? RaiseVersionAsync() : Task.CompletedTask; // Proposed in the same batch.
        await publishing;
        versionChoice.OnCaughtUp();
        OnCaughtUp();
        await version;
        var attributes = $"{{Name:{options.Name} ClientURLs:[{string.Join(' ', options.AdvertiseClientUrls)}]}}";
        MemberLog.Published(logger, attributes, membership.ClusterId);
    }

    /// <summary>
    /// Whether a restarted member has no leader. Otherwise clients keep waiting: a new member has no data to read, and one with a
    /// leader is about to catch up.
    /// </summary>
    private bool IsRestartedWithoutLeader => leaders.Progress.Leader == MemberId.None && membership.Self is { HasPublished: true };

    private Task PublishAsync() => ProposeAsync(
        new ClusterCommand.SetAttributes(membership.Id, MemberJson.WriteAttributes(options.Name, options.AdvertiseClientUrls)));

    /// <summary>
    /// Sets the version of a single-member cluster, or raises it after the directory was upgraded to a later dialect. No other member
    /// has to agree. The version is never lowered.
    /// </summary>
    private async Task RaiseVersionAsync()
    {
        var own = versionChoice.Current.Cluster;
        if (EtcdVersion.TryParse(membership.Current.Version, out var known) && (known >= own || membership.Current.IsDowngrading))
        {
            return;
        }

        if (known is null)
        {
            var shown = own.ToString(fieldCount: 2);
            MemberLog.SetsInitialVersion(logger, shown);
        }

        await ProposeAsync(new ClusterCommand.SetVersion(own.ToString()));
    }

    /// <summary>A member hears its leader over the streams that it dials itself, but a snapshot arrives at its peer URL.</summary>
    private void ReportUnreachableUrl()
    {
        var leader = leaders.Progress.Leader;
        if (leader != MemberId.None && leader != membership.Id && !peers.IsDialedBy(leader))
        {
            var urls = membership.Self?.PeerUrls ?? options.InitialCluster.FirstOrDefault(entry => entry.Name == options.Name)?.PeerUrls;
            MemberLog.LeaderHasNotConnected(logger, leader, string.Join(',', urls ?? options.AdvertisePeerUrls ?? []));
        }
    }

    /// <summary>
    /// The remembered leader may have been restored meanwhile, with the same IDs but without this member. etcd panics at the name of a
    /// member that it does not have, and again at each start. A leader that still sends to this member has it.
    /// </summary>
    private async Task WaitForLeaderToSendAsync()
    {
        var start = time.GetTimestamp();
        for (var hasWarned = false; Contact.IsSilentSince(start) && !life.Completion.IsCompleted;)
        {
            if (!hasWarned && !Contact.HasLeader)
            {
                hasWarned = true;
                MemberLog.PublishWaitsForLeader(logger, leaders.Progress.Leader);
            }

            await Task.WhenAny(Task.Delay(options.HeartbeatInterval, time, CancellationToken.None), life.Completion);
        }
    }

    /// <summary>Retries the proposal until it is applied. Each attempt uses the client request timeout.</summary>
    private async Task ProposeAsync(ClusterCommand command)
    {
        while (true)
        {
            Progress.Begin();
            var restored = snapshots.NextRestore;
            var proposal = proposals.ProposeAsync(command); // Completes when the member stops.
            if (await Task.WhenAny(proposal, restored) != proposal)
            {
                await WaitForLeaderToSendAsync();
                continue; // The snapshot may cover the entry, which would then never be applied here.
            }

            if (await proposal is not ProposalResult.Failed failed)
            {
                return;
            }

            if (failed == ProposalResult.NoSpace && membership.IsAlone)
            {
                // No other member can serve in the meantime, and an operator notices a failed start sooner than a hanging one.
                life.Fail(new MemberStartException($"the member could not publish itself: {failed.Cause}"));
                await life.Completion;
            }

            if (failed == ProposalResult.Stopped || life.Completion.IsCompleted)
            {
                await life.Completion; // Throws the cause if the member failed.
                throw new MemberStartException($"the member stopped before it had published itself: {failed.Cause}");
            }

            if (failed == ProposalResult.NoSpace || failed.IsRefusal || !Progress.TryLog())
            {
                MemberLog.PublishFailed(logger, failed.Cause);
                ReportUnreachableUrl();
            }

            if (IsRestartedWithoutLeader && !StartedWithoutQuorum.IsCompleted && History.RefusesLeader)
            {
                // Its plain reads would show other keys than the cluster has.
                life.Fail(new MemberStartException(
                    $"the other members have founded cluster {membership.ClusterId} again, without the data in {options.DataDirectory}, "
                    + "and the two must not mix; nothing was changed. \"netcdctl recover\" gives the steps that bring this data back. If "
                    + "nobody needs it, move the directory away and start again."));
                await life.Completion;
            }

            if (IsRestartedWithoutLeader)
            {
                _startedWithoutQuorum.TrySetResult();
            }

            if (failed == ProposalResult.NoSpace || failed == ProposalResult.DiskStalled)
            {
                life.ReportHeldUp();
            }

            if (failed == ProposalResult.TooManyRequests || failed == ProposalResult.NoSpace || failed == ProposalResult.DiskStalled)
            {
                // These errors are returned immediately, so wait before retrying.
                await Task.WhenAny(Task.Delay(RetryInterval, time, CancellationToken.None), life.Completion);
            }

            await WaitForLeaderToSendAsync();
        }
    }
}
