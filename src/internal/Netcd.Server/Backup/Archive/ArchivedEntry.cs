using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;

namespace Netcd.Server.Backup.Archive;

/// <summary>A committed entry that may have changed a store.</summary>
/// <param name="Entry">The entry.</param>
/// <param name="Point">The state after it.</param>
/// <param name="DefaultRules">The rules that the member has added to it.</param>
internal sealed record ArchivedEntry(Entry Entry, ArchivePoint Point, ApplyRules DefaultRules)
{
    private const long OverheadBytes = 200;

    /// <summary>What it takes in memory.</summary>
    public long Bytes => BytesOf(Entry);

    public static long BytesOf(Entry entry) => entry.Data.Length + OverheadBytes;
}
