using System.Collections;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>Brings the leaves of the keys into the page cache, in the order of the file. It verifies nothing.</summary>
internal static class OrderedRead
{
    /// <summary>What a cloud volume counts as one operation. A sync of the WAL would wait longer behind larger reads.</summary>
    private const int ChunkBytes = 256 * 1024;

    /// <summary>Yields the size of each read. Ends early if the file is closed.</summary>
    public static IEnumerable<long> Run(IFile file, KeyTree keys)
    {
        var buffer = new byte[ChunkBytes];
        var used = FindUsedChunks(keys);
        return Enumerable.Range(0, used.Length).Where(chunk => used[chunk])
            .Select(chunk => Read(file, (long)chunk * ChunkBytes, buffer)).TakeWhile(static bytes => bytes > 0);
    }

    private static BitArray FindUsedChunks(KeyTree keys)
    {
        var used = new BitArray(length: 0);
        foreach (var leaf in keys.Groups.SelectMany(static group => group.ListLeaves()))
        {
            var last = (int)((leaf.Offset + leaf.Bytes - 1) / ChunkBytes);
            if (last >= used.Length)
            {
                used.Length = 2 * (last + 1);
            }

            for (var chunk = (int)(leaf.Offset / ChunkBytes); chunk <= last; chunk++)
            {
                used[chunk] = true;
            }
        }

        return used;
    }

    private static long Read(IFile file, long offset, byte[] buffer)
    {
        try
        {
            return file.Read(offset, buffer);
        }
        catch (ObjectDisposedException)
        {
            return 0;
        }
        catch (IOException)
        {
            return buffer.Length; // Whoever needs the value reports it.
        }
    }
}
