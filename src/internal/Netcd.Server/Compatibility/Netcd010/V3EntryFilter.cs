using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Compatibility.Applying;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Logging;
using Netcd.Wire;

namespace Netcd.Server.Compatibility.Netcd010;

/// <summary>Withholds the v3 data and users at which a netcd 0.1.0 would stop (decision 67). Driver thread only.</summary>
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
        MessageType.Append when IsDoubtful(message.To) => AdmitsAppend(message),
        MessageType.Snapshot => AdmitsSnapshot(message.To),
        _ => true,
    };

    private bool IsDoubtful(MemberId peer) => _doubtful.AsSpan().Contains(peer);

    private bool AdmitsAppend(Message append) =>
        !Withholds(append.To, V3Content.Data, () => Has(append, static entry => UnservedV3Request.FindWrite(entry) is not null))
        && !Withholds(append.To, V3Content.Users, () => Has(append, UnservedV3Request.CreatesNetcdUsers));

    private bool AdmitsSnapshot(MemberId to) => (!store.Auth.IsUsed || EnforcesUsers(to))
        && !(IsDoubtful(to) && Withholds(to, V3Content.Data, () => store.CurrentRevision > 1 || store.Leases.Count > 0));

    private bool Withholds(MemberId to, V3Content content, Func<bool> hasContent)
    {
        var peers = prober.Read();
        if (peers.Find(other => other.Id == to) is not { } peer)
        {
            return false;
        }

        var mayReceive = V3Verdicts.MayReceive(peers, peer, content);
        if (mayReceive == true || !hasContent())
        {
            return false;
        }

        if (mayReceive is null && !peer.IsAbsent)
        {
            _ = prober.ProbeAsync(to);
        }
        else if (mayReceive == false && _withoutEntries.Add(to))
        {
            MemberLog.EntriesWithheld(logger, to, content == V3Content.Users ? "users" : "data");
        }

        return true;
    }

    /// <summary>An older netcd does not stop at the users of a snapshot: it ignores them. So no doubt is allowed.</summary>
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

    private static bool Has(Message append, Func<EntryEnvelope, bool> isSought)
    {
        try
        {
            return append.Entries.Any(entry => entry.Type == EntryType.Normal && isSought(EntryEnvelope.Decode(entry.Data)));
        }
        catch (WireFormatException)
        {
            return false; // Reported when the entry is applied.
        }
    }
}
