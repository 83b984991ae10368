using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Files;
using Netcd.Wire;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>Writes a damaged leaf again, as it was. Memory has its keys and checksums, so only values are needed.</summary>
/// <remarks>No commit may run meanwhile.</remarks>
internal sealed class LeafRepair(IFile file, KeyTree keys, int pageBytes)
{
    /// <inheritdoc cref="BackendStore.RepairInPlace"/>
    public IReadOnlyList<RevisionId>? RepairInPlace(
        Damage damage, IReadOnlyDictionary<RevisionId, byte[]> copies, Action<long, byte[]> keep)
    {
        if (damage.Revisions is not var (first, _) || keys.FindLeaf(first) is not { HasChecksum: true, Pages: > 0 } leaf)
        {
            return null;
        }

        var old = TolerantFile.ReadPart(file, leaf.Offset, leaf.Pages * pageBytes);
        Array.Resize(ref old, leaf.Pages * pageBytes); // The file may be cut.
        var node = new BoltNode(BoltLayout.LeafFlag, pageBytes, hasChecksum: true);
        var missing = new List<RevisionId>();
        var hasLostValues = false;
        Span<byte> key = stackalloc byte[RevisionKey.BytesMax];
        foreach (var value in leaf.Values)
        {
            var own = old.AsSpan(value.Offset, value.Bytes);
            var isIntact = IsContentOf(value, own);
            var content = isIntact ? own : copies.GetValueOrDefault(value.Id);
            hasLostValues |= !isIntact;
            if (isIntact || IsContentOf(value, content))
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
        if (!isHere && !isMovedHere)
        {
            return damage.Revisions == (first, first) ? [] : null; // A value was moved intact or compacted since, or a branch is damaged.
        }

        var rebuilt = missing.Count > 0 ? null : RebuiltLeaf.Of(node, leaf.Offset, leaf.Sum, pageBytes);
        rebuilt?.Write(file, keep);
        return missing.Count > 0 || rebuilt is not null ? missing : null; // An older netcd may have laid it out differently.
    }

    private static bool IsContentOf(StoredValue value, ReadOnlySpan<byte> bytes) =>
        bytes.Length == value.Bytes && Crc32C.Update(0, bytes) == value.Crc;
}
