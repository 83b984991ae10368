using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace Netcd.EndToEnd.Tests.Auth;

/// <summary>Scans the memory of a process, as a core dump would show it.</summary>
internal static class ProcessMemory
{
    private const int ChunkBytes = 64 << 10;

    /// <summary>Returns those of the given byte strings that occur in the process's writable memory.</summary>
    public static IReadOnlyList<byte[]> Find(int processId, IReadOnlyList<byte[]> texts)
    {
        using var memory = File.OpenHandle(
            $"/proc/{processId}/mem", FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        var overlapBytes = texts.Max(text => text.Length) - 1; // A match may span two chunks.
        var buffer = new byte[ChunkBytes + overlapBytes];
        HashSet<byte[]> found = [];
        foreach (var (start, end) in Mappings(processId))
        {
            for (var address = start; address < end; address += ChunkBytes)
            {
                var chunk = Read(memory, buffer.AsSpan(0, (int)Math.Min(buffer.Length, end - address)), address);
                if (chunk.IndexOfAnyExcept((byte)0) < 0)
                {
                    continue; // Most of the memory was never touched.
                }

                foreach (var text in texts)
                {
                    if (chunk.IndexOf(text) >= 0)
                    {
                        found.Add(text);
                    }
                }
            }
        }

        return [.. found];
    }

    private static ReadOnlySpan<byte> Read(SafeFileHandle memory, Span<byte> buffer, long address)
    {
        try
        {
            return buffer[..RandomAccess.Read(memory, buffer, address)];
        }
        catch (IOException)
        {
            return []; // Unmapped in the meantime, or device memory.
        }
    }

    private static IEnumerable<(long Start, long End)> Mappings(int processId) =>
        from line in File.ReadLines($"/proc/{processId}/maps")
        let fields = line.Split(' ')
        where fields[1].StartsWith("rw", StringComparison.Ordinal)
        let ends = fields[0].Split('-')
        select (Address(ends[0]), Address(ends[1]));

    private static long Address(string text) => long.Parse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
}
