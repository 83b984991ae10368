using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Wire;

namespace Netcd.Disk.Checking;

/// <summary>Finds every damaged node of a <c>db</c>, and names the revisions and keys in it.</summary>
public static class BackendCheck
{
    /// <summary>Reads a whole file that nothing writes to.</summary>
    /// <returns>The damage, in the order of buckets and keys.</returns>
    public static IReadOnlyList<Damage> Run(IFileSystem fileSystem, string path)
    {
        var found = new List<Damage>();
        try
        {
            using var file = fileSystem.Open(path, FileOpenMode.Observe);
            var reader = new BoltReader(file);
            foreach (var bucket in reader.Buckets)
            {
                CheckSlice(reader, bucket, after: [], long.MaxValue, found);
            }
        }
        catch (IOException failure) when (Damage.Of(failure) is { } damage)
        {
            found.Add(damage);
        }

        return found;
    }

    /// <summary>Checks the pairs after a key, up to the end of the page in which they reach a number of bytes.</summary>
    /// <returns>The key after which the next slice begins, or null if this was the last; and the bytes of the pairs.</returns>
    internal static (byte[]? Next, long Bytes) CheckSlice(BoltReader reader, string bucket, byte[] after, long bytesMax, List<Damage> found)
    {
        var last = after;
        var bytes = 0L;
        var walker = new BoltTreeWalker(reader, (key, value) => bytes += key.Length + value.Length)
        {
            After = after,
            BytesMax = bytesMax,
            OnNode = node => last = node is { IsLeaf: true, Count: > 0 } ? node.KeyAt(node.Count - 1).ToArray() : last,
            OnDamage = (tree, damage) => found.Add(Describe(reader, bucket, tree, damage)),
        };
        return (reader.FindBucket(bucket) is not { } root || walker.Read(root) ? null : last, bytes);
    }

    /// <summary>Adds to the damage of a node what it holds.</summary>
    internal static Damage Describe(BoltReader reader, string bucket, BoltSubtree tree, Damage damage)
    {
        if (bucket != BackendSchema.KeyBucket)
        {
            return damage with { Problem = $"{damage.Problem} (in the bucket \"{bucket}\")" };
        }

        var records = FindDamaged(reader, tree);
        return damage with
        {
            Revisions = records is [var first, ..] ? (first.Id, records[^1].Id) : RangeOf(tree),
            Keys = [.. records.Select(static record => record.Key).OfType<byte[]>().DistinctBy(Convert.ToHexString).Take(Damage.KeysMax)],
        };
    }

    /// <summary>Returns the first and last revision that a subtree of the keys may have.</summary>
    internal static (RevisionId First, RevisionId Last) RangeOf(BoltSubtree tree) => (
        RevisionId.Read(tree.FirstKey, out _) ?? new RevisionId(Main: 1, Sub: 0),
        RevisionId.Read(tree.NextKey, out _)?.Previous ?? new RevisionId(long.MaxValue, Sub: 0));

    /// <summary>Lists the records that are damaged in a leaf whose structure is whole. Empty if the node does not report it.</summary>
    internal static List<(RevisionId Id, byte[]? Key)> FindDamaged(BoltReader reader, BoltSubtree tree)
    {
        var leaf = new NodeReader(reader);
        var (next, last) = RangeOf(tree);
        var records = new List<(RevisionId Id, byte[]? Key)>();
        if (!leaf.TryParse(tree.Root) || !leaf.IsLeaf)
        {
            return [];
        }

        for (var i = 0; i < leaf.Count; i++)
        {
            if (RevisionId.Read(leaf.KeyAt(i), out _) is not { } id || id.IsBefore(next) || last.IsBefore(id))
            {
                return [];
            }

            if (!leaf.IsIntactAt(i))
            {
                records.Add((id, KeyOf(leaf.ValueAt(i))));
            }

            next = id.Next;
        }

        return records;
    }

    /// <summary>Returns the key, which is the first field of an <c>mvccpb.KeyValue</c>; null if the bytes have none.</summary>
    internal static byte[]? KeyOf(ReadOnlySpan<byte> record)
    {
        var at = 1;
        return record is [0x0a, ..] && ProtoReader.TryReadVarint(record, ref at, out var bytes) && bytes <= (ulong)(record.Length - at)
            ? record.Slice(at, (int)bytes).ToArray()
            : null;
    }
}
