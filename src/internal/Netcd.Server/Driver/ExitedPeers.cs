using Netcd.Raft;
using Netcd.Transport;

namespace Netcd.Server.Driver;

/// <summary>The peers that have exited or were removed, so that they forward no proposal any more. Driver thread only.</summary>
internal sealed class ExitedPeers(RaftNode node, IPeerTransport peers, int electionTicks)
{
    private readonly Dictionary<MemberId, Exit> _exits = [];
    private long _tick;
    private long _leaderHeardAtTick;

    /// <summary>Whether a former leader is gone, and what it was sent in its term is not under way at another member either.</summary>
    /// <remarks>
    /// One that has outlived its term may have forwarded proposals to its successor. If that stalls, it forwards them once more. So it must
    /// still be the leader, and must have been running for some ticks after the exit.
    /// </remarks>
    public bool HasLeftNothing(MemberId leader, ulong term) => _exits.TryGetValue(leader, out var exit) && peers.ActiveSince(leader) is null
        && (exit.Term == term || (node.Term == term + 1 && _leaderHeardAtTick >= exit.Tick + (electionTicks / 2)));

    /// <summary>Records that a peer's port has refused a connection, or that the peer was removed.</summary>
    public void OnExit(MemberId member) => _exits.TryAdd(member, new Exit(node.Term, _tick));

    public void OnMessageFrom(MemberId member)
    {
        _exits.Remove(member);
        if (member == node.Leader)
        {
            _leaderHeardAtTick = _tick;
        }
    }

    public void Tick()
    {
        _tick++;
        if (node.Leader == node.Id)
        {
            _leaderHeardAtTick = _tick;
        }

        foreach (var member in _exits.Keys)
        {
            if (peers.ActiveSince(member) is not null)
            {
                _exits.Remove(member); // The new process may have received proposals that were meant for the old one.
            }
        }
    }

    private readonly record struct Exit(ulong Term, long Tick);
}
