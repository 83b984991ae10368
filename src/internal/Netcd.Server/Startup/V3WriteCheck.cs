using Netcd.Raft.Log;
using Netcd.Server.Entries;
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
            var isFromNetcd = UnservedV3Request.CreatesNetcdUsers(envelope);
            if (!keepsV3Data && isFromNetcd)
            {
                return UnservedV3Request.UsersNotKeptError;
            }

            // The first user that a netcd creates replaces the inactive ones, unless an etcd has applied that entry.
            if (UnservedV3Request.CreatesUsers(envelope) && applied.HasInactiveUsers)
            {
                return (isFromNetcd ? entry.Index <= applied.ConsistentIndex : !allowV3) ? UnservedV3Request.InactiveUsersError : null;
            }

            return !allowV3 && !(keepsV3Data && Enum.IsDefined(envelope.Kind)) && UnservedV3Request.FindWrite(envelope) is { } written
                ? UnservedV3Request.DescribeError(written)
                : null;
        }
        catch (WireFormatException)
        {
            return null; // Reported when the entry is applied.
        }
    }
}
