namespace Netcd.Server.Backup.Archive;

/// <summary>Names a segment. No two writers use the same name, and each name says which segment it follows.</summary>
/// <param name="Chain">Its chain.</param>
/// <param name="Number">Its position in the chain, from 1.</param>
/// <param name="First">The index after the last entry of the segment before it.</param>
/// <param name="Last">The index of its last entry.</param>
/// <param name="Writer">Its <see cref="WriterClaim">writer</see>; 0 for netcd 0.2.0, whose names have only the first index.</param>
/// <param name="Parent">The writer of the segment before it.</param>
internal readonly record struct LogSegmentName(ChainName Chain, long Number, ulong First, ulong Last, uint Writer, uint Parent)
{
    /// <summary>An object store lists that many names with one request.</summary>
    public const int PerFolder = 1000;

    public bool IsVersion1 => Writer == 0;

    public static LogSegmentName OfVersion1(ChainName chain, ulong first) =>
        new(chain, Number: 0, first, Last: first, Writer: 0, Parent: 0);

    public static string Version1FolderOf(ChainName chain) => $"{ArchiveStore.LogFolder}{chain}/";

    public static string FolderOf(ChainName chain) => $"{ArchiveStore.LogFolder}2/{chain}/";

    public static string FolderOf(ChainName chain, long number) => $"{FolderOf(chain)}{number / PerFolder:x8}/";

    /// <summary>Returns what the names of all segments with a number start with.</summary>
    public static string PrefixOf(ChainName chain, long number) => $"{FolderOf(chain, number)}{number:x16}";

    /// <summary>Returns null for the name of anything else.</summary>
    public static LogSegmentName? Parse(string name)
    {
        LogSegmentName? parsed = ChainName.ReadNumbers(name) switch
        {
            [var cluster, var timeline, var start, var first] => OfVersion1(new ChainName(cluster, (uint)timeline, (long)start), first),
            [var cluster, var timeline, var start, _, var number, var first, var last, var writer, var parent] when first <= last => new(
                new ChainName(cluster, (uint)timeline, (long)start), (long)number, first, last, (uint)writer, (uint)parent),
            _ => null,
        };
        return parsed?.ToString() == name ? parsed : null;
    }

    public override string ToString() => IsVersion1
        ? $"{Version1FolderOf(Chain)}{First:x16}"
        : $"{PrefixOf(Chain, Number)}-{First:x16}-{Last:x16}-{Writer:x8}-{Parent:x8}";
}
