using Netcd.Raft.Log;

namespace Netcd.Server.Backup.Archive;

/// <summary>Announces a writer of a timeline, before its first object. All is in the name, so it can be read under any key.</summary>
/// <param name="Cluster">The cluster ID.</param>
/// <param name="History">The timeline.</param>
/// <param name="Writer">A random number, not 0. A member draws one each time that it starts to write.</param>
/// <param name="From">The end of the timeline that it found.</param>
/// <param name="Latest">The last write that its member had applied. No copy of an earlier state has that entry.</param>
internal readonly record struct WriterClaim(ulong Cluster, uint History, uint Writer, EntryMark From, EntryMark Latest)
{
    private const string VoidSuffix = ".void";

    /// <summary>Whether this object says that the writer belongs to a clone. Readers then ignore all that it has written.</summary>
    public bool IsVoid { get; init; }

    public static string FolderOf(ulong cluster, uint history) => $"{ArchiveStore.ClaimFolder}{cluster:x16}-{history:x8}/";

    /// <summary>Returns null for the name of anything else.</summary>
    public static WriterClaim? Parse(string name)
    {
        var isVoid = name.EndsWith(VoidSuffix, StringComparison.Ordinal);
        if (ChainName.ReadNumbers(isVoid ? name[..^VoidSuffix.Length] : name) is not { Length: 9 } numbers)
        {
            return null;
        }

        var parsed = new WriterClaim(numbers[0], (uint)numbers[1], (uint)numbers[2], MarkAt(3), MarkAt(6)) { IsVoid = isVoid };
        return parsed.ToString() == name ? parsed : null;

        EntryMark MarkAt(int at) => new(new EntryId(numbers[at], numbers[at + 1]), numbers[at + 2]);
    }

    public override string ToString() => $"{FolderOf(Cluster, History)}{Writer:x8}-{From}-{Latest}{(IsVoid ? VoidSuffix : "")}";
}
