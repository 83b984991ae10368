using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Server.Logging;

namespace Netcd.Server.Compatibility.Peers;

/// <summary>Stops all Raft messages to and from a peer that <see cref="PeerProgram.IsTooOld">is too old</see>. Thread-safe.</summary>
/// <remarks>This member keeps running, or one forgotten member could stop all upgraded ones.</remarks>
internal sealed class OldPeerGate(GuardCounters guards, ILogger logger)
{
    private volatile MemberId[] _refused = [];

    /// <summary>One caller at a time.</summary>
    public void Observe(KnownPeers peers)
    {
        MemberId[] refused = [.. from peer in peers.Others where peer.Program is { IsTooOld: true } select peer.Id];
        foreach (var peer in refused)
        {
            if (!_refused.Contains(peer))
            {
                MemberLog.PeerIsTooOld(logger, peer);
            }
        }

        _refused = refused;
    }

    public bool Refuses(MemberId peer) => _refused.AsSpan().Contains(peer);

    public bool Admits(MemberId peer)
    {
        if (!Refuses(peer))
        {
            return true;
        }

        guards.Report(Guard.MixedCluster);
        return false;
    }
}
