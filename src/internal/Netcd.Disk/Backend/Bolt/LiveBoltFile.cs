using System.Buffers.Binary;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>Reads a bbolt file that a running member may be writing to, without its lock.</summary>
/// <remarks>
/// bbolt reuses the pages of a tree only after a later commit. So a read is valid if no commit happened during it, as with a seqlock.
/// Each method throws <see cref="DataDirectoryException"/> for a corrupt file, and <see cref="TimeoutException"/> if no read fits between
/// two commits.
/// </remarks>
public sealed class LiveBoltFile(IFile file)
{
    private const int AttemptsMax = 200;

    /// <summary>Returns all pairs of a small bucket; none if it does not exist.</summary>
    public IReadOnlyList<(byte[] Key, byte[] Value)> ReadPairs(string bucket) =>
        ReadBetweenCommits(reader => reader.ReadBucket(bucket).Pairs);

    /// <summary>
    /// Counts the pairs of a bucket of any size, and the bytes of their keys and values. Only the branches are read between two commits,
    /// so the result is off by the leaves that it rewrites meanwhile.
    /// </summary>
    public (long Pairs, long Bytes) Measure(string bucket)
    {
        var (pageBytes, leaves) = ReadBetweenCommits(reader => (reader.PageBytes, FindLeaves(reader, bucket)));
        var pairs = 0L;
        var bytes = 0L;
        foreach (var leaf in leaves)
        {
            var (flags, pages, elements) = ReadPage(leaf);
            var sum = 0L;
            for (var at = 0; at < elements.Length; at += BoltLayout.ElementBytes)
            {
                sum += BinaryPrimitives.ReadUInt32LittleEndian(elements.AsSpan(at + 8));
                sum += BinaryPrimitives.ReadUInt32LittleEndian(elements.AsSpan(at + 12));
            }

            if (flags == BoltLayout.LeafFlag && sum <= Math.Min(pages * pageBytes, file.Length)) // Otherwise the page was reused.
            {
                pairs += elements.Length / BoltLayout.ElementBytes;
                bytes += sum;
            }
        }

        return (pairs, bytes);
    }

    /// <summary>Runs a function, again if needed, until it has seen a single commit.</summary>
    /// <exception cref="BackendChangedException">No attempt fits between two commits.</exception>
    internal T ReadOneCommit<T>(Func<BoltReader, T> read)
    {
        try
        {
            return ReadBetweenCommits(read);
        }
        catch (TimeoutException)
        {
            throw new BackendChangedException(file.Path, "it changes too fast");
        }
    }

    private T ReadBetweenCommits<T>(Func<BoltReader, T> read)
    {
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var reader = new BoltReader(file);
            try
            {
                var result = read(reader);
                if (IsCurrent(reader))
                {
                    return result;
                }
            }
            catch (DataDirectoryException) when (!IsCurrent(reader))
            {
                // A page was reused. Start again at the new root.
            }
        }

        throw new TimeoutException($"{file.Path} changes too fast to be read");
    }

    private bool IsCurrent(BoltReader reader) => new BoltReader(file).Transaction == reader.Transaction;

    /// <summary>Returns the offsets of a bucket's leaves. All have the same depth, so only the first of them is read.</summary>
    private List<long> FindLeaves(BoltReader reader, string bucket)
    {
        List<long> level = reader.FindBucket(bucket) is { } root ? [root.Offset] : [];
        var pagesMax = file.Length / reader.PageBytes;
        for (var depth = 0; level.Count > 0 && ReadPage(level[0]).Flags != BoltLayout.LeafFlag; depth++)
        {
            var children = new List<long>();
            foreach (var branch in level)
            {
                var (flags, _, elements) = ReadPage(branch);
                if (flags != BoltLayout.BranchFlag || depth == BoltReader.DepthMax || children.Count > pagesMax)
                {
                    throw reader.Malformed(branch, $"the page at byte {branch} is no branch of the bucket \"{bucket}\"");
                }

                for (var at = 0; at < elements.Length; at += BoltLayout.ElementBytes)
                {
                    children.Add(reader.Offset(BinaryPrimitives.ReadUInt64LittleEndian(elements.AsSpan(at + 8))));
                }
            }

            level = children;
        }

        return level;
    }

    /// <summary>Reads a page's header and the headers of its elements. What lies beyond the end of the file reads as zeros.</summary>
    private (ushort Flags, long Pages, byte[] Elements) ReadPage(long offset)
    {
        var header = new byte[BoltLayout.PageHeaderBytes];
        _ = file.Read(offset, header);
        var elements = new byte[BinaryPrimitives.ReadUInt16LittleEndian(header.AsSpan(10)) * BoltLayout.ElementBytes];
        _ = file.Read(offset + header.Length, elements);
        return (
            BinaryPrimitives.ReadUInt16LittleEndian(header.AsSpan(8)), 1L + BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(12)),
            elements);
    }
}
