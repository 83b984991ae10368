using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Leadership;
using Netcd.Server.Proposals;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Membership;

/// <summary>Proposes a <see cref="ClusterCommand"/> in the form that every member can apply. Thread-safe.</summary>
/// <remarks>etcd 3.4 panics at the entries of 3.5, and etcd 3.7 at the v2 puts that they replace.</remarks>
internal sealed class ClusterProposer(
    ClusterMembership membership,
    VersionChoice versionChoice,
    EtcdMembers etcds,
    Proposer proposals,
    LeaderObserver leaders,
    MemberLifetime life,
    IClusterInquiry inquiry,
    TimeSpan requestTimeout,
    TimeProvider time)
{
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Waits until the command is applied, or the member stops. Failures are returned, not thrown.</summary>
    public async Task<ProposalResult> ProposeAsync(ClusterCommand command)
    {
        if (versionChoice.Current.Features.HasV3Api && !EtcdFeatures.Of(versionChoice.Cluster).IsDecided && !membership.IsAlone)
        {
            return await ProposeToInitialMembersAsync(command);
        }

        return await proposals.ProposeAsync(command, asV2Put: !AllHaveEntries(command), CancellationToken.None);
    }

    private bool AllHaveEntries(ClusterCommand command) =>
        EtcdFeatures.Of(versionChoice.Cluster).HasClusterEntries
        || etcds.WithoutV2 is not null // It proposes such entries itself.
        || (membership.IsAlone && versionChoice.Current.Features.HasClusterEntries)
        || (command is ClusterCommand.SetVersion set && EtcdFeatures.Of(Version.Parse(set.Version)).HasClusterEntries);

    /// <summary>Without a cluster version, any release may be a member. Once there is a leader, a quorum runs and can be asked.</summary>
    private async Task<ProposalResult> ProposeToInitialMembersAsync(ClusterCommand command)
    {
        if (!await WaitForLeaderAsync())
        {
            return life.Completion.IsCompleted ? ProposalResult.Stopped : ProposalResult.TimedOut;
        }

        var others = membership.Current.Members.Remove(membership.Id);
        ProbedPeers survey;
        try
        {
            survey = await ProbedPeers.TakeAsync(others.Values, inquiry, SurveyTimeout, life.Stopping);
        }
        catch (OperationCanceledException)
        {
            return ProposalResult.Stopped;
        }

        // An initial member that starts later gets a snapshot instead of the puts, if it needs one.
        var lowest = EtcdFeatures.Of(survey.Peers.Select(static peer => peer.Release).Append(versionChoice.Current.Server).Min());
        var haveEntries = AllHaveEntries(command) || survey.Peers.Any(static peer => peer.LacksV2) || lowest.LacksV2
            || (lowest.HasClusterEntries && survey.Peers.Count == others.Count);
        return await proposals.ProposeAsync(command, asV2Put: !haveEntries, CancellationToken.None);
    }

    private async Task<bool> WaitForLeaderAsync()
    {
        using var wait = new CancellationTokenSource(); // Stops the timer after the wait.
        var end = Task.WhenAny(Task.Delay(requestTimeout, time, wait.Token), life.Completion);
        var hasLeader = await leaders.WaitForLeaderAsync(end);
        wait.Cancel();
        return hasLeader && !life.Completion.IsCompleted;
    }
}
