using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.Snapshots;
using Netcd.Store.V2;
using Netcd.Transport;
using Netcd.Wire;

namespace Netcd.Server.Driver;

/// <summary>Withholds the messages at which an etcd 3.6 or later would panic, or lose v2 data (decision 58). Driver thread only.</summary>
/// <remarks>Raft takes a withheld message for a lost one, and tries again.</remarks>
internal sealed class V2EntryFilter(
    V2Gate gate,
    PlayedVersion played,
    PeerCapabilities peers,
    V2StoreReader store,
    RaftLogRetention log,
    IPeerReceiver receiver,
    DriverInbox inbox,
    ILogger logger)
{
    private readonly HashSet<MemberId> _excluded = []; // Raft retries at each heartbeat, and one log line is enough.

    /// <summary>Returns the messages that may be sent.</summary>
    public IReadOnlyList<Message> Apply(IReadOnlyList<Message> messages) =>
        messages.Count > 0 && (gate.IsActive || IsBeingFounded) ? [.. messages.Where(Admits)] : messages;

    /// <summary>Whether a founder of any release may still start, after the others have published themselves with v2 puts.</summary>
    private bool IsBeingFounded => played.Current.Features.HasV3Api && !EtcdFeatures.Of(played.Cluster).IsDecided;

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

    private bool Admits(Message message)
    {
        if (message.Type is not (MessageType.Append or MessageType.Heartbeat or MessageType.Snapshot or MessageType.Propose))
        {
            return true;
        }

        var program = peers.FindConnected(message.To, out var isPending);
        if (program is { LacksV2: false } || (program is null && !gate.IsActive && (!isPending || message.Type == MessageType.Propose)))
        {
            _excluded.Remove(message.To);
            return true;
        }

        var isAdmitted = program is null ? AdmitsToUnknown(message) : AdmitsToEtcd(message, program);
        if (!isAdmitted && message.Type == MessageType.Snapshot)
        {
            receiver.ReportSnapshot(message.To, isReceived: false);
        }

        return isAdmitted;
    }

    private bool AdmitsToUnknown(Message message) => message.Type == MessageType.Snapshot
        ? !V2WayBack.HasData(store)
        : !message.Entries.Any(static entry => IsFatal(entry, etcd: null));

    private bool AdmitsToEtcd(Message message, PeerProgram etcd)
    {
        // Without heartbeats too, or a leader that needs the etcds for a quorum would stay, and commit nothing.
        if (message.Type != MessageType.Propose && V2WayBack.HasData(store))
        {
            if (_excluded.Add(etcd.Id))
            {
                MemberLog.EtcdExcluded(logger, etcd.Id, etcd.Release, V2WayBack.HowToOpen);
            }

            return false;
        }

        for (var i = message.Entries.Count - 1; i >= 0; i--)
        {
            if (IsFatal(message.Entries[i], etcd))
            {
                var index = message.Entries[i].Index; // 0 in a proposal.
                inbox.Post(() => log.DiscardThrough(index)); // Not now: Raft waits for the end of this Ready.
                return false;
            }
        }

        return true;
    }
}
