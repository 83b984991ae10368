using Netcd.Disk;
using Netcd.Disk.Reading;
using Netcd.Raft;
using Netcd.Raft.Log;

namespace Netcd.Server.Backup;

/// <summary>A copy of a member's data directory, which starts as a separate cluster.</summary>
/// <param name="Log">The member's entries after its snapshot.</param>
/// <param name="V2Keys">The number of v2 keys in the copy, including hidden ones.</param>
/// <param name="V3Requests">The number of v3 requests in the copy's log.</param>
/// <param name="HasV3">Whether the copy has v3 data.</param>
/// <param name="DropsV3">Whether the member has v3 data that the copy's dialect cannot hold.</param>
public sealed record DirectoryBackup(IReadOnlyList<Entry> Log, int V2Keys, int V3Requests, bool HasV3, bool DropsV3)
{
    /// <summary>Copies a netcd or an etcd, which may be running. Durable on return.</summary>
    /// <param name="source">The member's directory.</param>
    /// <param name="target">An empty directory, and the dialect.</param>
    /// <param name="withoutV3">Whether to leave the v3 data unread.</param>
    /// <param name="onProgress">Gets the number of entries that are written, and that of all.</param>
    /// <exception cref="Exception">One that <see cref="DataCopy.IsDataError"/> accepts.</exception>
    public static Task<DirectoryBackup> CreateAsync(
        DirectoryReader source, DataDirectoryOptions target, bool withoutV3, Action<int, int> onProgress) =>
        V3Data.UseAsync(source, withoutV3, (content, found) =>
        {
            var dialect = target.Dialect ?? Dialect.Etcd34;
            var v3 = dialect == Dialect.Etcd23 ? V3Data.None : found;
            var copy = new DataCopy(content, initialMembers: [], dialect, v3, v2Bump: 0)
            {
                RestoredFrom = [content.Metadata.Cluster, .. source.RestoredFrom],
            };
            var identity = new WalMetadata(new MemberId(DataCopy.NewId()), new ClusterId(DataCopy.NewId()));
            copy.WriteTo([(target, identity)], written => onProgress(written, copy.EntryCount));
            return new DirectoryBackup(content.Entries, copy.V2Keys, copy.EntryCount, !v3.IsEmpty, v3.IsEmpty && !found.IsEmpty);
        });
}
