using Netcd.Raft.Log;
using Netcd.Server.Compatibility.Applying;
using Netcd.Server.Lifecycle;
using Netcd.Server.State;
using Netcd.Wire;

namespace Netcd.Server.Startup;

/// <summary>
/// Finds v3 writes that this member cannot apply, before it connects to its peers: it would have to stop at the first one.
/// </summary>
internal static class V3WriteCheck
{
    /// <exception cref="MemberStartException">The entry is such a write.</exception>
    public static void Check(string path, Entry entry, AppliedState applied, bool keepsV3Data, bool allowV3)
    {
        if (entry.Type == EntryType.Normal && FindError(entry, applied, keepsV3Data, allowV3) is { } error)
        {
            throw new MemberStartException(
                $"the log entry at index {entry.Index} of term {entry.Id.Term} in the data directory cannot be applied: {error} "
                + $"(--data-dir {path})");
        }
    }

    private static string? FindError(Entry entry, AppliedState applied, bool keepsV3Data, bool allowV3)
    {
        try
        {
            var envelope = EntryEnvelope.Decode(entry.Data);

            // The first user that a netcd creates replaces the inactive ones, unless an etcd has applied that entry.
            if (entry.Index <= applied.ConsistentIndex && UnservedV3Request.CreatesNetcdUsers(envelope) && applied.HasInactiveUsers)
            {
                return UnservedV3Request.InactiveUsersError;
            }

            var verdict = V3EntryVerdict.Of(envelope, keepsV3Data, applied.HasInactiveUsers, allowV3);
            return verdict.Action == V3EntryAction.Stop ? verdict.Error : null;
        }
        catch (WireFormatException)
        {
            return null; // Reported when the entry is applied.
        }
    }
}
