using Netcd.Raft;
using Netcd.Transport;

namespace Netcd.Server.Driver;

/// <summary>The peers whose process has exited, so that they forward no proposal any more. Driver thread only.</summary>
internal sealed class ExitedPeers(RaftNode node, IPeerTransport peers, int electionTicks)
{
    private readonly Dictionary<MemberId, long> _countsFromTick = [];
    private long _tick;

    /// <summary>Whether a peer's port has refused a connection, and there has been no sign of its process since.</summary>
    public bool Contains(MemberId member) =>
        _countsFromTick.TryGetValue(member, out var from) && from <= _tick && peers.ActiveSince(member) is null;

    /// <summary>A leader that has handed over may have forwarded proposals until its exit. They get some ticks to be committed.</summary>
    public void OnConnectionRefused(MemberId member) =>
        _countsFromTick.TryAdd(member, member == node.Leader ? _tick : _tick + (electionTicks / 2));

    public void OnMessageFrom(MemberId member) => _countsFromTick.Remove(member);

    public void Tick()
    {
        _tick++;
        foreach (var member in _countsFromTick.Keys)
        {
            if (peers.ActiveSince(member) is not null)
            {
                _countsFromTick.Remove(member); // The new process may have received proposals that were meant for the old one.
            }
        }
    }
}
