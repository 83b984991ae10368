using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Entries;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Transport;
using Netcd.Wire;

namespace Netcd.Server.Driver;

/// <summary>Withholds the v3 data and users at which a netcd 0.1.0 would stop (decision 67). Driver thread only.</summary>
/// <remarks>Raft takes a withheld message for a lost one, and tries again. Heartbeats pass, so the peer starts no election.</remarks>
internal sealed class V3EntryFilter(PeerCapabilities peers, MvccReader store, IPeerReceiver receiver, ILogger logger)
{
    private readonly HashSet<MemberId> _excluded = []; // Raft retries at each heartbeat, and one log line is enough.

    /// <summary>Returns the messages that may be sent.</summary>
    public IReadOnlyList<Message> Apply(IReadOnlyList<Message> messages)
    {
        for (var i = 0; i < messages.Count; i++)
        {
            if (peers.MayLackV3(messages[i].To))
            {
                return [.. messages.Where(Admits)];
            }
        }

        return messages;
    }

    private static bool CreatesData(EntryEnvelope entry) => UnservedV3Request.FindWrite(entry) is not null;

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

    private bool Admits(Message message)
    {
        if (message.Type is not (MessageType.Append or MessageType.Snapshot) || !peers.MayLackV3(message.To))
        {
            return true;
        }

        if (message.Type == MessageType.Append)
        {
            return !Withholds(message, users: false, static append => Has(append, CreatesData))
                && !Withholds(message, users: true, static append => Has(append, UnservedV3Request.CreatesNetcdUsers));
        }

        // SnapshotTransfers checks the users.
        if (Withholds(message, users: false, _ => store.CurrentRevision > 1 || store.Leases.Count > 0))
        {
            receiver.ReportSnapshot(message.To, isReceived: false);
            return false;
        }

        return true;
    }

    private bool Withholds(Message message, bool users, Func<Message, bool> isAffected)
    {
        var mayReceive = peers.MayReceive(message.To, users);
        if (mayReceive == true || !isAffected(message))
        {
            return false;
        }

        if (mayReceive == false && _excluded.Add(message.To))
        {
            MemberLog.EntriesWithheld(logger, message.To, users ? "users" : "data");
        }

        return true;
    }
}
