using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Entries;
using Netcd.Wire;

namespace Netcd.Server.V3.Leases;

/// <summary>Finds the leases whose end is in the leader's log, but is not applied yet. Driver thread only.</summary>
/// <remarks>
/// An entry names a lease only by its ID, and a client may grant that ID anew. Suppose that the disk stalls, and the log holds the
/// revocation of lease 7 and then a new grant of it. The leader still sees the old lease, which has expired. A second revocation would end
/// the new lease at once, and a checkpoint would shorten it. So the leader proposes neither for these leases.
/// </remarks>
internal static class PendingRevocations
{
    public static HashSet<long> In(RaftNode leader)
    {
        HashSet<long> leases = [];
        for (var index = leader.AppliedIndex + 1; index <= leader.Last.Index; index++)
        {
            if (leader.EntryAt(index) is { Type: EntryType.Normal } entry && DecodedEntry.Guard(entry, Decode) is { } revocation)
            {
                leases.Add(revocation.Lease);
            }
        }

        return leases;
    }

    private static V3Command.Revocation? Decode(Entry entry) =>
        EntryEnvelope.Decode(entry.Data) is { Kind: EntryKind.LeaseRevoke } envelope
            ? V3CommandCodec.Decode(envelope) as V3Command.Revocation
            : null;
}
