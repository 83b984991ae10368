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
    private const string ReleasedSuffix = ".released";

    /// <summary>Whether this object says that the writer belongs to a clone. Readers then ignore all that it has written.</summary>
    public bool IsVoid { get; init; }

    /// <summary>Whether this object says that the writer has stopped, and was its cluster's only member.</summary>
    public bool IsReleased { get; init; }

    public static string FolderOf(ulong cluster, uint timeline) => $"{ArchiveStore.ClaimFolder}{cluster:x16}-{timeline:x8}/";

    /// <summary>Leaves out the objects of void writers.</summary>
    public static IEnumerable<WriterClaim> Valid(List<WriterClaim> claims) =>
        claims.Where(claim => !claims.Exists(other => other.IsVoid && other.Writer == claim.Writer));

    /// <summary>Returns null for the name of anything else.</summary>
    public static WriterClaim? Parse(string name)
    {
        if (ChainName.ReadNumbers(name.Split('.')[0]) is not { Length: 9 } numbers)
        {
            return null;
        }

        var parsed = new WriterClaim(numbers[0], (uint)numbers[1], (uint)numbers[2], MarkAt(3), MarkAt(6))
        {
            IsVoid = name.EndsWith(VoidSuffix, StringComparison.Ordinal),
            IsReleased = name.EndsWith(ReleasedSuffix, StringComparison.Ordinal),
        };
        return parsed.ToString() == name ? parsed : null;

        EntryMark MarkAt(int at) => new(new EntryId(numbers[at], numbers[at + 1]), numbers[at + 2]);
    }

    public override string ToString() =>
        $"{FolderOf(Cluster, History)}{Writer:x8}-{From}-{Latest}{(IsVoid ? VoidSuffix : IsReleased ? ReleasedSuffix : "")}";
}
