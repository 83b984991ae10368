using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>Writes a damaged leaf again, as it was. Memory has its keys and checksums, so only values are needed.</summary>
/// <remarks>Only the damaged bytes change, so a crash in between does no harm. No commit may run meanwhile.</remarks>
internal sealed class LeafMender(IFile file, KeyTree keys, int pageBytes)
{
    /// <inheritdoc cref="BackendStore.Mend"/>
    public IReadOnlyList<RevisionId>? Mend(Damage damage, IReadOnlyDictionary<RevisionId, byte[]> copies, Action<long, byte[]> keep)
    {
        if (damage.Revisions is not var (first, _) || FindLeaf(first) is not { HasChecksum: true, Pages: > 0 } leaf)
        {
            return null;
        }

        var old = ReadWhatIsLeft(leaf);
        var node = new BoltNode(BoltLayout.LeafFlag, pageBytes, hasChecksum: true);
        var missing = new List<RevisionId>();
        var hasLostValues = false;
        Span<byte> key = stackalloc byte[RevisionKey.BytesMax];
        foreach (var value in leaf.Values)
        {
            var own = old.AsSpan(value.Offset, value.Bytes);
            var isSound = IsContentOf(value, own);
            var content = isSound ? own : copies.GetValueOrDefault(value.Id);
            hasLostValues |= !isSound;
            if (isSound || IsContentOf(value, content))
            {
                node.AddPair(value.WriteKey(key), content, value.Crc);
            }
            else
            {
                missing.Add(value.Id);
            }
        }

        var isHere = damage.Offset >= leaf.Offset && damage.Offset < leaf.Offset + old.Length;
        var isMovedHere = hasLostValues && damage.Revisions == (first, first);
        return !isHere && !isMovedHere ? null // It is in a branch.
            : missing.Count > 0 ? missing
            : TryWrite(leaf, node, () => keep(leaf.Offset, old)) ? [] : null;
    }

    private static bool IsContentOf(StoredValue value, ReadOnlySpan<byte> bytes) =>
        bytes.Length == value.Bytes && Crc32C.Update(0, bytes) == value.Crc;

    /// <summary>Returns the first leaf that does not end before a revision.</summary>
    private StoredLeaf? FindLeaf(RevisionId id) =>
        Array.Find(keys.Groups, group => !group.Values[^1].Id.IsBefore(id))?.ListLeaves().First(leaf => !leaf.Last.IsBefore(id));

    private byte[] ReadWhatIsLeft(StoredLeaf leaf)
    {
        var bytes = new byte[leaf.Pages * pageBytes];
        try
        {
            _ = file.Read(leaf.Offset, bytes);
        }
        catch (DiskFailedException failure) when (failure.Error == DiskError.InputOutput)
        {
            // Then all its values are missing. The write makes the device replace the sector.
        }

        return bytes;
    }

    /// <summary>Returns false if the node is not the one that its parent vouches for, as when an older netcd has laid it out.</summary>
    private bool TryWrite(StoredLeaf leaf, BoltNode node, Action keep)
    {
        var bytes = new byte[leaf.Pages * pageBytes];
        var pointer = leaf.PointerIn(pageBytes);
        if (node.Pages != leaf.Pages || node.WriteTo(bytes, pointer.Page) != pointer)
        {
            return false;
        }

        keep();
        file.Write(leaf.Offset, bytes);
        file.Sync();
        return true;
    }
}
