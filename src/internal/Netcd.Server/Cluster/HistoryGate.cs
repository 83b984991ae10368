using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Logging;

namespace Netcd.Server.Cluster;

/// <summary>Keeps the messages of another history from this member. Thread-safe.</summary>
/// <remarks>
/// Suppose that A is down while B and C lose their disks and bootstrap the cluster again. Both logs then have an entry 20 of term 2, and
/// Raft would append the new entry 21 to A's old log. The invariant is that Raft gets no message whose history conflicts with this
/// member's. A sender without a history proves nothing, and passes (decision 87).
/// </remarks>
internal sealed class HistoryGate(HistoryId initial, ClusterMembership membership, GuardCounters guards, TimeProvider time, ILogger logger)
{
    /// <summary>Further senders are refused too, but not listed.</summary>
    private const int ListedMax = 64;

    private static readonly TimeSpan ListedFor = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<MemberId, (HistoryId History, long At)> _refused = [];
    private readonly Dictionary<MemberId, (HistoryId History, bool HasRunBefore)> _probed = [];
    private HistoryId _own = initial;
    private long? _refusedLeaderAt;

    public HistoryId Own
    {
        get
        {
            using var scope = _gate.EnterScope();
            return _own;
        }

        set
        {
            using var scope = _gate.EnterScope();
            _own = value;
            _refused.Clear();
        }
    }

    /// <summary>Whether the log has nothing but the entries of a bootstrap.</summary>
    public bool IsLogBlank
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Whether the leader of another history has lately sent a heartbeat.</summary>
    public bool RefusesLeader
    {
        get
        {
            using var scope = _gate.EnterScope();
            return _refusedLeaderAt is { } at && time.GetElapsedTime(at) < ListedFor;
        }
    }

    /// <summary>Whether this member has no data, and may join the restored history of a leader or candidate by a snapshot.</summary>
    public bool MayJoin(Message message) => IsLogBlank && message is
    {
        History: { Value: not 0, BaseRevision: > 1 },
        Type: MessageType.Append or MessageType.Heartbeat or MessageType.Snapshot or MessageType.Vote or MessageType.PreVote,
    };

    public bool Admits(Message message)
    {
        if (!Own.ConflictsWith(message.History.GetValueOrDefault()) || MayJoin(message))
        {
            return true;
        }

        ReportRefusal(message);
        return false;
    }

    public void ReportRefusal(Message message)
    {
        guards.Report(Guard.OtherHistory);
        var history = message.History.GetValueOrDefault();
        using var scope = _gate.EnterScope();
        if (message.Type == MessageType.Heartbeat)
        {
            _refusedLeaderAt = time.GetTimestamp();
        }

        var isListed = _refused.TryGetValue(message.From, out var last);
        if (isListed || _refused.Count < ListedMax)
        {
            _refused[message.From] = (history, time.GetTimestamp());
            if (!isListed || time.GetElapsedTime(last.At) >= ListedFor)
            {
                MemberLog.OtherHistory(logger, message.From, history, _own);
            }
        }
    }

    /// <summary>Ends the report of a peer that is of this history now.</summary>
    public void ReportAdmission(MemberId peer)
    {
        using var scope = _gate.EnterScope();
        _refused.Remove(peer);
        _probed.Remove(peer);
    }

    /// <summary>Takes the status of a peer that has connected, which may exit without a message.</summary>
    public void ReportStatus(MemberId peer, HistoryId history, bool hasRunBefore)
    {
        using var scope = _gate.EnterScope();
        foreach (var removed in _probed.Keys.Where(membership.Current.Removed.Contains))
        {
            _probed.Remove(removed);
        }

        _probed[peer] = (history, hasRunBefore);
        if (_refused.TryGetValue(peer, out var last) && last.History != history)
        {
            _refused.Remove(peer); // It has restarted with other data.
        }
    }

    /// <summary>Returns the peers that had another history when they last connected, or were refused within the last minute.</summary>
    public IReadOnlyList<(MemberId Peer, HistoryId History)> ListRefused()
    {
        using var scope = _gate.EnterScope();
        var refused = from peer in _refused where time.GetElapsedTime(peer.Value.At) < ListedFor select (peer.Key, peer.Value.History);
        var probed =
            from peer in _probed
            where _own.ConflictsWith(peer.Value.History) || (peer.Value is ({ Value: 0 }, HasRunBefore: true) && HasNeverRunHere(peer.Key))
            select (peer.Key, peer.Value.History);

        // An empty member has no data yet, and may still join.
        return
        [
            .. refused.Concat(probed).DistinctBy(static peer => peer.Key)
                .Where(peer => peer.History is not { BaseRevision: 1, Value: 0 } && !membership.Current.Removed.Contains(peer.Key)),
        ];
    }

    /// <summary>A peer that has run, but not in this history, refuses this member although it has no ID.</summary>
    private bool HasNeverRunHere(MemberId peer) =>
        _own.Value != 0 && membership.Current.Members.GetValueOrDefault(peer) is { HasPublished: false };
}
