using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Cluster;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Keeps a member that has started empty from voting under an ID that has run before. Thread-safe.</summary>
/// <remarks>Its vote could elect a member that lacks the writes which it once acknowledged. See decision 82.</remarks>
internal sealed class EmptyVoterGate(
    StartupState start, ClusterMembership membership, IClusterInquiry inquiry, DriverInbox inbox, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<MemberId, (bool IsCleared, Message Request)> _asked = [];
    private readonly MemberRecord[] _joined = [.. start.JoinedMembers];
    private volatile bool _isOpen = start.IsRepair || !IsEmpty(start.State);
    private bool _abstains;

    /// <summary>Ends the check, once the member has all that its cluster has committed.</summary>
    public void Open() => _isOpen = true;

    /// <summary>Returns whether Raft gets a message now. A request for a vote follows later, if its sender is cleared.</summary>
    public bool Admits(Message message)
    {
        if (_isOpen)
        {
            return true;
        }

        using var scope = _gate.EnterScope();
        switch (message.Type)
        {
            case MessageType.Vote or MessageType.PreVote or MessageType.VoteResponse or MessageType.PreVoteResponse when _abstains:
                return false;
            case MessageType.Append or MessageType.Heartbeat or MessageType.AppendResponse when !_abstains:
                _isOpen = true; // There is a leader, so from now on the peers may know this very process.
                return true;
            case MessageType.Vote or MessageType.PreVote when message.Previous.Term > ClusterBootstrap.BootstrapTerm:
                var isAsked = _asked.TryGetValue(message.From, out var earlier);
                _asked[message.From] = (earlier.IsCleared, message);
                if (!isAsked)
                {
                    new BackgroundJob("check of a candidate", JobFailure.IsLogged, time, logger).Start(() => AskAsync(message.From));
                }

                return earlier.IsCleared;
            default:
                return true;
        }
    }

    /// <summary>Whether no leader has sent it an entry. Its term tells nothing: a rejected campaign raises that too.</summary>
    private static bool IsEmpty(PersistedRaftState state) =>
        state.Snapshot.Index == 0 && state.Entries is [] or [.., { Term: ClusterBootstrap.BootstrapTerm }];

    private async Task AskAsync(MemberId candidate)
    {
        // A candidate that was added later is not listed here. Any peer can speak for it.
        var peers = membership.Current.Members.Values.Concat(_joined).Where(peer => peer.Id != membership.Id)
            .OrderBy(peer => peer.Id != candidate);
        RemoteCluster? cluster = null;
        foreach (var url in peers.SelectMany(static peer => peer.PeerUrls).Distinct().TakeWhile(_ => cluster is null))
        {
            var response = await inquiry.GetMembersAsync(url, Timeout, CancellationToken.None);
            cluster = response?.Id == membership.ClusterId && response.Members.Any(member => member.Id == candidate) ? response : null;
        }

        Judge(candidate, cluster);
    }

    private void Judge(MemberId candidate, RemoteCluster? cluster)
    {
        using var scope = _gate.EnterScope();
        _asked.Remove(candidate, out var asked);
        if (cluster is null || _isOpen || _abstains)
        {
            return; // The next campaign asks again.
        }

        // The other of two voters has every committed entry.
        _abstains = StartInquiry.HasRun(cluster, membership.Id) && cluster.Members.Count(static member => !member.IsLearner) > 2;
        if (_abstains)
        {
            MemberLog.EmptyMemberAbstains(logger, candidate);
            return;
        }

        _asked[candidate] = (IsCleared: true, asked.Request);
        inbox.TryReceive(asked.Request);
    }
}
