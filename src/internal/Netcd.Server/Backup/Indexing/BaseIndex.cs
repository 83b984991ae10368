using Netcd.Mvcc;
using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Indexing;

/// <summary>The keys of a base at its revision. A base is ordered by revision, so that tells which part has a key's value.</summary>
/// <param name="Parts">Each part that has records of keys, with the revision of its first.</param>
/// <param name="Keys">The keys.</param>
internal sealed record BaseIndex(IReadOnlyList<(int Number, Revision First)> Parts, KeyTable<IndexedKey> Keys)
{
    /// <exception cref="ArchiveException">The root is malformed.</exception>
    public static BaseIndex Decode(BaseName name, byte[] root) => ArchiveStore.Decode(name.PartName(IndexNumbers.Root), root, input =>
        new BaseIndex(
            input.ReadList(static input => (input.ReadInt32(), new Revision(input.ReadInt64(), input.ReadInt64()))),
            new KeyTable<IndexedKey>(input, page => name.PartName(IndexNumbers.PageOf(page)))));

    /// <summary>Returns the part with the record of a revision.</summary>
    /// <exception cref="ArchiveException">None has it in a leaf: the few keys of a tiny base lie inline in their bucket.</exception>
    public int FindPart(Revision revision)
    {
        var count = Sorted.CountWhile(Parts, part => (part.First.Main, part.First.Sub).CompareTo((revision.Main, revision.Sub)) <= 0);
        return count > 0 ? Parts[count - 1].Number : throw new ArchiveException($"No part has revision {revision.Main}.");
    }
}
