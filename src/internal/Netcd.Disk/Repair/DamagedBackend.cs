using System.Globalization;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Salvage;
using Netcd.Raft;
using Netcd.Wire;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Repair;

/// <summary>Looks things up in a <c>db</c> that may be damaged anywhere, or missing. It changes nothing.</summary>
internal sealed class DamagedBackend(IFileSystem fileSystem, string path)
{
    /// <summary>Ends a search in a tree whose damage has made a cycle.</summary>
    private const int NodesMax = 4096;

    /// <summary>Returns none if they are not readable.</summary>
    public IReadOnlyList<MemberId> ListMembers() => Read(ReadMembers) ?? [];

    public static List<MemberId> ReadMembers(BoltReader reader) =>
    [
        .. from pair in reader.ReadBucket(BackendMembership.MembersBucket).Pairs
           select ulong.TryParse(pair.Key, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id) ? id : 0 into id
           where id != 0
           select new MemberId(id),
    ];

    /// <summary>Returns the first intact revisions of a range, even from a leaf in which others are damaged.</summary>
    /// <param name="first">The first revision.</param>
    /// <param name="last">The last one.</param>
    /// <param name="log">If not null, it repairs damaged values.</param>
    public IReadOnlyList<RevisionCopy> Copy(RevisionId first, RevisionId last, LoggedPuts? log)
    {
        var found = new List<(RevisionCopy Copy, Func<byte[], bool> IsIntact)>();
        var lowest = first.WriteTo(new byte[RevisionKey.BytesMax], isTombstone: false).ToArray();
        var highest = last.WriteTo(new byte[RevisionKey.BytesMax], isTombstone: true).ToArray(); // The greater of its two forms.
        var (bytesLeft, nodesLeft) = (IntactPieces.BytesMax, NodesMax);
        _ = Read(reader =>
        {
            Visit(reader, reader.FindBucket(BackendSchema.KeyBucket), depth: 0);
            return found;
        });
        log?.RepairInPlace(from next in found where !next.IsIntact(next.Copy.Value) select (next.Copy.Value, next.IsIntact));
        return [.. from next in found where next.IsIntact(next.Copy.Value) select next.Copy];

        void Visit(BoltReader reader, NodePlace? place, int depth)
        {
            var node = new NodeReader(reader);
            var isReadable = place is { } known && depth < BoltReader.DepthMax && --nodesLeft >= 0 && node.TryParse(known);
            for (var i = 0; isReadable && i < node.Count && bytesLeft > 0; i++)
            {
                if (node.IsLeaf)
                {
                    Add(node, i);
                }
                else if (node.KeyAt(i).SequenceCompareTo(highest) <= 0
                    && (i + 1 == node.Count || node.KeyAt(i + 1).SequenceCompareTo(lowest) > 0))
                {
                    Visit(reader, node.ChildAt(i), depth + 1);
                }
            }
        }

        void Add(NodeReader leaf, int element)
        {
            var (key, sum) = (leaf.KeyAt(element).ToArray(), leaf.PairSumAt(element));
            if (RevisionId.Read(key, out var isTombstone) is { } id && !id.IsBefore(first) && !last.IsBefore(id))
            {
                var isIntact = !leaf.HasChecksum || leaf.IsIntactAt(element);
                bytesLeft -= key.Length + leaf.ValueAt(element).Length;
                found.Add((
                    new RevisionCopy(id, isTombstone, leaf.ValueAt(element).ToArray()),
                    value => isIntact || NodeChecksum.OfPair(key, Crc32C.Update(0, value)) == sum));
            }
        }
    }

    /// <summary>Returns null if the file is missing, or the function meets damage.</summary>
    public T? Read<T>(Func<BoltReader, T?> read)
        where T : class => Damage.UnlessFound(() =>
    {
        using var file = fileSystem.FileExists(path) ? fileSystem.Open(path, FileOpenMode.Observe) : null;
        return file is null ? null : read(new BoltReader(file));
    });
}
