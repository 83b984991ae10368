using Netcd.Disk.Backend.Bolt;
using Netcd.Wire;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>
/// The nodes that each commit builds anew: the small buckets, the root, and the upper branches of the keys. One that equals a node of
/// the last commit keeps its page, so only changes are written.
/// </summary>
/// <param name="batch">Gets the other nodes.</param>
/// <param name="last">Each node of the last commit, by its content.</param>
/// <param name="pageLimit">Nodes from this page on are written again, to shrink the file.</param>
internal sealed class ReusedNodes(PageBatch batch, Dictionary<byte[], BoltPointer> last, long pageLimit) : IBoltPages
{
    private byte[] _content = new byte[batch.PageBytes];

    /// <summary>The nodes of this commit.</summary>
    public Dictionary<byte[], BoltPointer> Nodes { get; } = Empty();

    /// <summary>The pages of nodes that equal another of this commit. The next commit frees them.</summary>
    public List<(long First, int Pages)> Duplicates { get; } = [];

    public int PageBytes => batch.PageBytes;

    public bool ReusesNodes => true;

    public static Dictionary<byte[], BoltPointer> Empty() => new(ContentComparer.Instance);

    public BoltPointer Add(BoltNode node)
    {
        if (_content.Length < node.Bytes)
        {
            _content = new byte[node.Bytes];
        }

        var content = _content.AsSpan(0, node.Bytes);
        node.WriteTo(content, page: 0);
        var isKnown = last.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(content, out var known, out var stored);
        if (isKnown && (long)stored.Page < pageLimit && Nodes.TryAdd(known!, stored)) // Not null, since it was found.
        {
            return stored;
        }

        stored = batch.Add(node);
        if (!Nodes.TryAdd(known ?? content.ToArray(), stored))
        {
            Duplicates.Add(((long)stored.Page, node.Pages));
        }

        return stored;
    }

    /// <summary>Frees the nodes of the last commit that this one does not have.</summary>
    public void FreeUnused()
    {
        foreach (var (content, stored) in last)
        {
            if (Nodes.GetValueOrDefault(content) != stored)
            {
                batch.Free((long)stored.Page, (content.Length + PageBytes - 1) / PageBytes);
            }
        }
    }

    private sealed class ContentComparer : IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
    {
        public static readonly ContentComparer Instance = new();

        public bool Equals(byte[]? x, byte[]? y) => x == y || x.AsSpan().SequenceEqual(y);

        public int GetHashCode(byte[] obj) => GetHashCode(obj.AsSpan());

        public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) => alternate.SequenceEqual(other);

        public int GetHashCode(ReadOnlySpan<byte> alternate) => (int)Crc32C.Update(0, alternate);

        public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();
    }
}
