using Netcd.Disk.Backend;
using Netcd.Raft.Log;
using Netcd.Server.Proposals;
using Netcd.Wire;

namespace Netcd.Ctl.Recovery;

/// <summary>Finds a directory's v3 data, which is in <c>db</c> up to the consistent index and in the log after it.</summary>
internal static class V3Entries
{
    public static bool IsV3(Entry entry) =>
        entry.Type == EntryType.Normal && !entry.Data.IsEmpty && V2CommandCodec.Decode(entry.Data) is null;

    /// <summary>Whether an entry is a login, or etcd 3.6's update of a member. Neither belongs in a new cluster.</summary>
    public static bool IsOfOldCluster(Entry entry) =>
        EntryEnvelope.Decode(entry.Data).Kind is EntryKind.Authenticate or EntryKind.ClusterMemberAttrSet;

    /// <summary>The index after which v3 entries belong in a copy; null if there is no v3 data.</summary>
    public static ulong? FindStart(Disk.RecoveredState content, StoredV3Data backend) =>
        backend.Buckets.Count > 0 || CreateData(content, backend.Index) ? backend.Index : null;

    /// <summary>Whether an entry after this index creates a key, a lease, a user, a role or an alarm.</summary>
    public static bool CreateData(Disk.RecoveredState content, ulong after) => content.Entries.Any(
        entry => entry.Index > after && entry.Type == EntryType.Normal
            && UnservedV3Request.CreatesStoreData(EntryEnvelope.Decode(entry.Data)));
}
