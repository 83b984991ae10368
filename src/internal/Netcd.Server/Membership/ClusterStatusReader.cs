using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Raft.Progress;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Counters;
using Netcd.Server.Proposals;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Membership;

/// <summary>Reads the status of the cluster's members. Thread-safe.</summary>
internal sealed class ClusterStatusReader(
    MemberId self,
    DateTimeOffset startTime,
    RaftNode node,
    ClusterMembership membership,
    IPeerTransport peers,
    MvccReader? v3,
    MvccCounters counters,
    EtcdReleaseHistory etcdReleases,
    V2Gate v2,
    DriverInbox inbox,
    IClusterInquiry inquiry,
    Task completion)
{
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Reads on the driver thread, which owns the Raft node.</summary>
    public async Task<ClusterStatus> ReadAsync()
    {
        var result = new TaskCompletionSource<ClusterStatus>(TaskCreationOptions.RunContinuationsAsynchronously);
        inbox.Post(() => result.SetResult(Read()));
        await Task.WhenAny(result.Task, completion);
        return result.Task.IsCompleted ? await result.Task : Read(); // The driver has stopped, so the state no longer changes.
    }

    /// <summary>
    /// Fetches the status from a netcd leader as JSON. Returns null if there is none, it is this member, or it does not respond.
    /// </summary>
    public async Task<byte[]?> FetchFromLeaderAsync(MemberId leader, CancellationToken cancellationToken)
    {
        if (leader == self || !membership.Current.Members.TryGetValue(leader, out var record))
        {
            return null;
        }

        foreach (var url in record.PeerUrls)
        {
            if (await inquiry.GetStatusAsync(url, PeerTimeout, cancellationToken) is { } response)
            {
                return response is [] ? null : response;
            }
        }

        return null;
    }

    private ClusterStatus Read()
    {
        var followers = node.Progress().ToDictionary(follower => follower.Id);
        return new ClusterStatus
        {
            ReportedBy = self,
            Leader = node.Leader,
            Term = node.Term,
            CommitIndex = node.CommitIndex,
            V3Revision = v3?.CurrentRevision,
            IsV3AuthEnabled = v3?.Auth.IsEnabled,
            EtcdRelease = v3 is null ? null : etcdReleases.Latest,
            IsWayBackClosed = v2.IsWayBackClosed,
            V2Refusal = v2.Refusal?.Cause,
            V3LeasesGranted = v3 is { CurrentRevision: 1 } && (counters.GrantedLeases > 0 || v3.Leases.List().Count > 0),
            Members = [.. membership.Current.Members.Values.Select(
                member => StatusOf(
                    member with { IsLearner = node.Configuration.Learners.Contains(member.Id) },
                    followers.GetValueOrDefault(member.Id)))],
        };
    }

    private MemberStatus StatusOf(MemberRecord member, MemberProgress? follower)
    {
        var last = node.Last.Index;
        var isSelf = member.Id == self;
        var status = new MemberStatus
        {
            Member = member,
            IsLeader = member.Id == node.Leader,
            ReachableSince = isSelf ? startTime : peers.ActiveSince(member.Id),
        };
        if (isSelf)
        {
            return status with { Match = last, Lag = node.Role == RaftRole.Leader ? 0 : null };
        }

        return follower is null ? status : status with
        {
            Match = follower.Match,
            Lag = last - Math.Min(last, follower.Match),
            State = NameOf(follower.State),
        };
    }

    private static string NameOf(ProgressState state) => state switch
    {
        ProgressState.Probe => "probe",
        ProgressState.Replicate => "replicate",
        ProgressState.Snapshot => "snapshot",
        _ => throw new InvariantViolatedException($"progress state {state}"),
    };
}
