using Netcd.Disk.Backend.Bolt;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>A leaf of the bucket <c>key</c>. Immutable.</summary>
/// <param name="Offset">Its place in the file.</param>
/// <param name="Pages">Its pages; 0 if the whole bucket is inline.</param>
/// <param name="HasChecksum">False if an etcd or netcd 0.1.0 wrote it.</param>
/// <param name="Sum">What its parent stores to vouch for it.</param>
/// <param name="Revisions">Its revisions in order; at least one.</param>
internal readonly record struct StoredLeaf(long Offset, int Pages, bool HasChecksum, uint Sum, ReadOnlyMemory<StoredValue> Revisions)
{
    public ReadOnlySpan<StoredValue> Values => Revisions.Span;

    public RevisionId Last => Values[^1].Id;

    public int Bytes => Values[^1].Offset + Values[^1].Bytes;

    /// <summary>Describes a leaf that has pairs. Returns null unless its keys are ascending revisions after a given one.</summary>
    public static StoredLeaf? TryRead(NodeReader leaf, RevisionId? after)
    {
        var values = new StoredValue[leaf.Count];
        for (var i = 0; i < values.Length; i++)
        {
            if (RevisionId.Read(leaf.KeyAt(i), out var isTombstone) is not { } id || after?.IsBefore(id) == false)
            {
                return null;
            }

            values[i] = new StoredValue(id, isTombstone, leaf.ValueOffsetAt(i), leaf.ValueAt(i).Length, leaf.ValueCrcAt(i));
            after = id;
        }

        return new StoredLeaf(leaf.Offset, leaf.Pages, leaf.HasChecksum, leaf.Sum, values);
    }

    public BoltPointer PointerIn(int pageBytes) => new((ulong)(Offset / pageBytes), Sum);
}
