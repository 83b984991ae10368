using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Compatibility.Applying;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Logging;
using Netcd.Wire;

namespace Netcd.Server.Compatibility.Sending;

/// <summary>Withholds v3 users and roles from a member with <c>--allow-v3-keys</c> (decision 67). Driver thread only.</summary>
/// <remarks>Heartbeats pass, so the peer starts no election.</remarks>
internal sealed class V3EntryFilter(PeerProber prober, MvccReader store, bool keepsV3Data, ILogger logger)
{
    // Raft retries at each heartbeat, and one log line is enough.
    private readonly HashSet<MemberId> _withoutEntries = [];
    private readonly HashSet<MemberId> _withoutSnapshot = [];
    private volatile MemberId[] _doubtful = [];

    /// <summary>Notes the peers that are not known to apply every v3 entry, so that the others cost no lock. Any thread.</summary>
    public void Observe(KnownPeers peers) => _doubtful = keepsV3Data
        ? [.. from peer in peers.Others where !V3Verdicts.Accepts(peers, peer, V3Content.Users) select peer.Id]
        : [];

    public bool Admits(Message message) => message.Type switch
    {
        MessageType.Append when _doubtful.AsSpan().Contains(message.To) => AdmitsAppend(message),
        MessageType.Snapshot => !store.Auth.IsUsed || EnforcesUsers(message.To),
        _ => true,
    };

    private bool AdmitsAppend(Message append)
    {
        var peers = prober.Read();
        if (peers.Find(other => other.Id == append.To) is not { } peer)
        {
            return true;
        }

        var mayReceive = V3Verdicts.MayReceiveUsers(peers, peer);
        if (mayReceive == true || !CreatesUsers(append))
        {
            return true;
        }

        if (mayReceive is null && !peer.IsAbsent)
        {
            _ = prober.ProbeAsync(peer.Id);
        }
        else if (mayReceive == false && _withoutEntries.Add(peer.Id))
        {
            MemberLog.EntriesWithheld(logger, peer.Id);
        }

        return false;
    }

    /// <summary>Such a member does not stop at the users of a snapshot: it ignores them. So no doubt is allowed.</summary>
    private bool EnforcesUsers(MemberId to)
    {
        if (prober.Find(to) is { Support: V3Support.Unknown } or { HasReconnected: true })
        {
            _ = prober.ProbeAsync(to);
        }

        var enforces = prober.Find(to) is { } peer ? V3Verdicts.EnforcesUsers(peer) : null;
        if (enforces == false && _withoutSnapshot.Add(to))
        {
            MemberLog.SnapshotWithheld(logger, to);
        }

        return enforces == true;
    }

    private static bool CreatesUsers(Message append)
    {
        try
        {
            return append.Entries.Any(
                static entry => entry.Type == EntryType.Normal && UnservedV3Request.CreatesNetcdUsers(EntryEnvelope.Decode(entry.Data)));
        }
        catch (WireFormatException)
        {
            return false; // Reported when the entry is applied.
        }
    }
}
