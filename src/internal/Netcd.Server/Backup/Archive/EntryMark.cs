using Netcd.Raft.Log;

namespace Netcd.Server.Backup.Archive;

/// <summary>Distinguishes an entry from those that other clusters have at its place.</summary>
internal readonly record struct EntryMark(EntryId Id, ulong RequestId)
{
    public ulong Index => Id.Index;

    public override string ToString() => $"{Id.Term:x16}-{Id.Index:x16}-{RequestId:x16}";
}
