using System.Security.Cryptography;
using Netcd.Raft.Log;
using Netcd.Wire;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Two bytes for each entry of a log. They show a majority that was reset to old disk images, and has used a term twice.</summary>
/// <param name="First">The index of the first entry.</param>
/// <param name="Bytes">The digests. That of an entry which is lost, or cannot be compared, is 0.</param>
internal sealed record EntryDigests(ulong First, byte[] Bytes)
{
    /// <summary>Keeps a report below 3 MB.</summary>
    private const ulong CountMax = 1_000_000;

    private ulong End => First + (ulong)(Bytes.Length / sizeof(ushort));

    public static EntryDigests? Of(IReadOnlyList<Entry> entries)
    {
        if (entries is not [var oldest, ..])
        {
            return null;
        }

        var end = entries[^1].Index + 1;
        var first = end - Math.Min(end - oldest.Index, CountMax);
        var digests = new EntryDigests(first, new byte[(end - first) * sizeof(ushort)]);
        foreach (var entry in entries.Where(entry => entry.Index >= first && IsSameInEveryLog(entry)))
        {
            SHA256.HashData(entry.Data.Span).AsSpan(0, sizeof(ushort)).CopyTo(digests.At(entry.Index));
        }

        return digests;
    }

    /// <summary>Returns the first index up to <paramref name="last"/> at which both logs have an entry, and not the same.</summary>
    public ulong? FindDifference(EntryDigests other, ulong last)
    {
        for (var index = Math.Max(First, other.First); index <= last && index < Math.Min(End, other.End); index++)
        {
            if (At(index) is not [0, 0] && other.At(index) is not [0, 0] && !At(index).SequenceEqual(other.At(index)))
            {
                return index;
            }
        }

        return null;
    }

    /// <summary>
    /// Each member writes the entries of a bootstrap, a restore or a forced start by itself. A salvage empties a lost entry, and the backup
    /// rewrites one with a password, of which a report should have no digest either.
    /// </summary>
    private static bool IsSameInEveryLog(Entry entry)
    {
        try
        {
            return entry is { Term: > 1, Type: EntryType.Normal, Data.IsEmpty: false } && EntryEnvelope.Decode(entry.Data).Kind
                is not (EntryKind.UserAdd or EntryKind.UserChangePassword or EntryKind.Authenticate);
        }
        catch (WireFormatException)
        {
            return true;
        }
    }

    private Span<byte> At(ulong index) => Bytes.AsSpan((int)(index - First) * sizeof(ushort), sizeof(ushort));
}
