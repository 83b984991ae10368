using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Keeps a member that has started empty from voting under an ID that has run before. Thread-safe.</summary>
/// <remarks>
/// Raft relies on a voter to remember what it has acknowledged. Suppose that A and B commit a write while C is down. Then A stops, and B
/// loses its disk. The empty B would elect C, and the write would be lost although A has it.
/// <para>
/// So before an empty member listens to a candidate or a leader, it asks whether that member has seen it run. If so, it abstains until it
/// has caught up. The invariant is that it never elects a log that lacks a write which some voter may still have. It therefore does vote
/// once every other voter has reported the end of its log, and neither they nor the backup is ahead of the candidate (decision 82).
/// </para>
/// </remarks>
internal sealed class EmptyVoterGate(
    MemberOptions options, StartupState start, MemberMarkers markers, ClusterMembership membership, IClusterInquiry inquiry,
    DriverInbox inbox, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BootstrapTimeout = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly Dictionary<MemberId, Message> _pending = [];
    private readonly HashSet<MemberId> _cleared = [];
    private readonly MemberRecord[] _joined = [.. start.JoinedMembers];
    private readonly CandidateBackupCheck _backup = new(options, membership.ClusterId, inquiry, time, logger);
    private volatile bool _isOpen = !markers.Abstains && (start.IsRepair || !IsEmpty(start.State));
    private bool _abstains = markers.Abstains;
    private (MemberId Candidate, EntryId Last) _newest;
    private ulong _votedTerm = start.State.HardState.Vote == MemberId.None ? 0 : start.State.HardState.Term;

    /// <summary>Ends the check, once the member has all that its cluster has committed.</summary>
    public void Open()
    {
        using var scope = _gate.EnterScope();
        SetAbstains(value: false);
        _isOpen = true;
    }

    /// <summary>Returns whether Raft gets a message now. If not, the last one of each sender may follow when that has responded.</summary>
    public bool Admits(Message message)
    {
        if (_isOpen)
        {
            return true;
        }

        using var scope = _gate.EnterScope();
        if (MayPass(message))
        {
            return true;
        }

        var isAsked = _pending.ContainsKey(message.From);
        _pending[message.From] = message;
        if (!isAsked)
        {
            new BackgroundJob("check of an empty member", JobFailure.IsLogged, time, logger).Start(() => AskAsync(message));
        }

        return false;
    }

    /// <summary>Whether no leader has sent it an entry. Its term shows nothing: a rejected campaign raises that too.</summary>
    private static bool IsEmpty(PersistedRaftState state) =>
        state.Snapshot.Index == 0 && state.Entries is [] or [.., { Term: ClusterBootstrap.BootstrapTerm }];

    private static bool IsFromLeader(Message message) => message.Type is MessageType.Append or MessageType.Heartbeat;

    private static bool IsFromEmptyCandidate(Message message) =>
        message is { Type: MessageType.Vote or MessageType.PreVote, Previous.Term: <= ClusterBootstrap.BootstrapTerm };

    private bool MayPass(Message message)
    {
        switch (message.Type)
        {
            case MessageType.Vote or MessageType.PreVote when _abstains && _newest == (message.From, message.Previous):
            case MessageType.PreVoteResponse when message.Reject: // It elects nobody, and a repair waits for it.
                return true;
            case MessageType.Vote or MessageType.PreVote or MessageType.VoteResponse or MessageType.PreVoteResponse when _abstains:
                return options.Guards.Report(Guard.EmptyVoter, refusal: false);
            case MessageType.Vote or MessageType.PreVote:
                var mayVote = _cleared.Contains(message.From);
                if (mayVote && message.Type == MessageType.Vote)
                {
                    _votedTerm = message.Term;
                }

                return mayVote;
            case MessageType.Append or MessageType.Heartbeat or MessageType.AppendResponse when !_abstains:
                // With a leader the member publishes itself, so the peers can only be asked before.
                _isOpen |= _cleared.Contains(message.From) || (_pending.Count == 0 && !NeedsQuestion(message));
                return _isOpen;
            default:
                return true;
        }
    }

    /// <summary>The first leader of all knows what this ID has acknowledged, and a conflict with it starts a repair.</summary>
    private bool NeedsQuestion(Message message) => IsFromLeader(message)
        && message.Term > ClusterBootstrap.BootstrapTerm + 1 && message.Term != _votedTerm
        && !_joined.Any(member => member.Id == membership.Id && member.ClientUrls.IsEmpty);

    private async Task AskAsync(Message message)
    {
        // A sender that was added later is not listed here. Any peer can speak for it.
        var peers = membership.Current.Members.Values.Concat(_joined).Where(peer => peer.Id != membership.Id)
            .DistinctBy(static peer => peer.Id).OrderBy(peer => peer.Id != message.From).ToList();
        var urls = peers.SelectMany(static peer => peer.PeerUrls);
        var isBootstrap = IsFromEmptyCandidate(message);
        var probe = new ClusterProbe(inquiry, isBootstrap ? BootstrapTimeout : Timeout, CancellationToken.None);

        // Beside an empty candidate, only another member can still have the data. One that is down stops no new cluster.
        var lists = isBootstrap
            ? (await probe.AskAsync(urls)).Of(membership.ClusterId).Knowing(membership.Id)
            : (await probe.AskUntilAsync(urls, ListsSender)).Where(ListsSender);
        var hasRun = Volatile.Read(ref _abstains) || lists.Knowing(membership.Id).FirstUrl is not null;
        var mayBeNewest = message.Type is MessageType.Vote or MessageType.PreVote && isBootstrap == (lists.FirstUrl is null);
        if (hasRun && mayBeNewest && await IsNewestAsync(message, lists, peers) && HasAllOfBackup(message, lists))
        {
            using var scope = _gate.EnterScope();
            _newest = (message.From, message.Previous);
        }

        Judge(message.From, lists.Clusters.FirstOrDefault(), hasRun, isBootstrap);

        bool ListsSender(RemoteCluster cluster) => cluster.Id == membership.ClusterId && cluster.Members.Any(row => row.Id == message.From);
    }

    /// <summary>Whether every other voter responds, and no member has a newer log than the candidate.</summary>
    private async Task<bool> IsNewestAsync(Message request, MemberLists lists, List<MemberRecord> peers)
    {
        var others = lists.Members.Select(MemberLists.RecordOf)
            .Concat(peers).DistinctBy(static peer => peer.Id).Where(peer => peer.Id != membership.Id && peer.Id != request.From);
        var verdicts = await Task.WhenAll(others.Select(async peer =>
            (await PeerStatusReader.FetchAsync(peer, inquiry, Timeout, CancellationToken.None))?.Netcd?.LastEntry is { } last
                ? request.Previous.IsAtLeastAsUpToDateAs(last)
                : peer.IsLearner));
        return Array.TrueForAll(verdicts, static isNotNewer => isNotNewer);
    }

    /// <summary>A candidate that no list has is empty too, and has no backup. One of two voters has every committed entry.</summary>
    private bool HasAllOfBackup(Message request, MemberLists lists) =>
        lists.Members.FirstOrDefault(row => row.Id == request.From) is not { } candidate
        || lists.Members.Count(static row => !row.IsLearner) <= 2
        || _backup.Allows(MemberLists.RecordOf(candidate), request.Previous);

    /// <summary>Decides on the waiting message of a sender, by a list of its cluster. That is null if no peer has one.</summary>
    private void Judge(MemberId sender, RemoteCluster? cluster, bool hasRun, bool isBootstrap)
    {
        using var scope = _gate.EnterScope();
        if (!_pending.Remove(sender, out var message) || _isOpen)
        {
            return;
        }

        if (cluster is null && isBootstrap)
        {
            _cleared.Add(sender);
        }
        else if (cluster is null)
        {
            SetAbstains(_abstains || IsFromLeader(message)); // It must catch up all the same. A candidate will ask again.
        }
        else if ((_abstains || hasRun)
            && cluster.Members.Count(static member => !member.IsLearner) > 2) // The other of two voters has every committed entry.
        {
            if (!_abstains)
            {
                MemberLog.EmptyMemberAbstains(logger, sender);
            }

            SetAbstains(value: true);
        }
        else
        {
            SetAbstains(value: false);
            _cleared.Add(sender);
        }

        if (MayPass(message))
        {
            inbox.TryReceive(message);
        }
    }

    /// <summary>The marker precedes the first entry, after which the member no longer looks empty.</summary>
    private void SetAbstains(bool value)
    {
        if (_abstains != value)
        {
            markers.Abstains = value;
            _abstains = value;
        }
    }
}
