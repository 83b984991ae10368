using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Compatibility.Proposing;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Entries;
using Netcd.Server.Logging;
using Netcd.Store.V2;
using Netcd.Wire;

namespace Netcd.Server.Compatibility.Sending;

/// <summary>Withholds the messages at which an etcd 3.6 or later would panic, or lose v2 data (decision 58). Driver thread only.</summary>
/// <param name="gate">Knows whether such an etcd may be a member.</param>
/// <param name="versionChoice">Has the cluster version.</param>
/// <param name="prober">Knows the peers.</param>
/// <param name="store">The v2 store.</param>
/// <param name="discardThrough">Discards the log up to an index, after this Ready. A follower that lacks it gets a snapshot.</param>
/// <param name="logger">Logs for the operator.</param>
internal sealed class V2EntryFilter(
    V2Gate gate, VersionChoice versionChoice, PeerProber prober, V2StoreReader store, Action<ulong> discardThrough, ILogger logger)
{
    private readonly HashSet<MemberId> _excluded = []; // Raft retries at each heartbeat, and one log line is enough.

    /// <summary>Whether there is anything to check.</summary>
    public bool IsActive => gate.IsActive || IsBootstrapping;

    /// <summary>
    /// Whether an initial member of any release may still start, after the others have published themselves with v2 puts.
    /// </summary>
    private bool IsBootstrapping => versionChoice.Current.Features.HasV3Api && !EtcdFeatures.Of(versionChoice.Cluster).IsDecided;

    /// <summary>Whether an entry is one for v2 that a release does not apply. Null stands for any release.</summary>
    private static bool IsFatal(Entry entry, PeerProgram? etcd)
    {
        try
        {
            return entry.Type == EntryType.Normal && EntryEnvelope.Decode(entry.Data).Kind == EntryKind.V2
                && (etcd is null || EtcdFeatures.Of(etcd.Release).LacksV2ClusterPuts || ClusterCommandCodec.Decode(entry.Data) is null);
        }
        catch (WireFormatException)
        {
            return false; // Reported when the entry is applied.
        }
    }

    public bool Admits(Message message)
    {
        if (message.Type is not (MessageType.Append or MessageType.Heartbeat or MessageType.Snapshot or MessageType.Propose))
        {
            return true;
        }

        var peer = FindProbed(message.To);
        var program = peer?.ConnectedProgram;
        var isPending = peer?.IsPending ?? true;
        if (program is { LacksV2: false } || (program is null && !gate.IsActive && (!isPending || message.Type == MessageType.Propose)))
        {
            _excluded.Remove(message.To);
            return true;
        }

        return program is null ? AdmitsToUnknown(message) : AdmitsToEtcd(message, program);
    }

    private KnownPeer? FindProbed(MemberId id)
    {
        var peer = prober.Find(id);
        if (peer is not { HasReconnected: true })
        {
            return peer;
        }

        _ = prober.ProbeAsync(id);
        return prober.Find(id);
    }

    private bool AdmitsToUnknown(Message message) => message.Type == MessageType.Snapshot
        ? !V2Rollback.HasData(store)
        : !message.Entries.Any(static entry => IsFatal(entry, etcd: null));

    private bool AdmitsToEtcd(Message message, PeerProgram etcd)
    {
        // Without heartbeats too, or a leader that needs the etcds for a quorum would stay, and commit nothing.
        if (message.Type != MessageType.Propose && V2Rollback.HasData(store))
        {
            if (_excluded.Add(etcd.Id))
            {
                MemberLog.EtcdExcluded(logger, etcd.Id, etcd.Release, V2Rollback.HowToOpen);
            }

            return false;
        }

        for (var i = message.Entries.Count - 1; i >= 0; i--)
        {
            if (IsFatal(message.Entries[i], etcd))
            {
                discardThrough(message.Entries[i].Index); // 0 in a proposal.
                return false;
            }
        }

        return true;
    }
}
