using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Files;
using Netcd.Disk.Snapshots;

namespace Netcd.Disk;

/// <summary>The kinds of files that a member needs for a start.</summary>
public enum DamagedPart
{
    /// <summary><c>member/snap/db</c>.</summary>
    Backend,
    Wal,

    /// <summary>A <c>.snap</c> file.</summary>
    Snapshot,
}

/// <summary>A place where a file no longer has what was written to it.</summary>
/// <param name="Part">The kind of file.</param>
/// <param name="File">Its path.</param>
/// <param name="Offset">The byte at which the damage was found; null if it has no single place.</param>
/// <param name="Problem">What is wrong, as a clause without the path.</param>
public sealed record Damage(DamagedPart Part, string File, long? Offset, string Problem)
{
    /// <summary>At most this many keys are named.</summary>
    public const int KeysMax = 20;

    /// <summary>The first and last revision that may be affected; null if that is unknown, or if no v3 key is.</summary>
    public (RevisionId First, RevisionId Last)? Revisions { get; init; }

    /// <summary>The affected v3 keys, as far as they are known.</summary>
    public IReadOnlyList<byte[]> Keys { get; init; } = [];

    /// <summary>The length of the read that has failed, or 0 if the content is wrong. A read error may pass.</summary>
    public int UnreadableBytes { get; init; }

    /// <summary>Returns the damage behind a failure. Null if it has another cause, such as a flag, a lock or a full disk.</summary>
    public static Damage? Of(Exception failure) => failure switch
    {
        DataDirectoryException directory => directory.Damage,
        WalCorruptException wal => new(DamagedPart.Wal, wal.File, wal.Offset, wal.Problem),
        SnapshotCorruptException snapshot => new(DamagedPart.Snapshot, snapshot.File, snapshot.Offset, snapshot.Problem),
        DiskFailedException { Operation: "read", Error: DiskError.InputOutput } read =>
            new(PartOf(read.File), read.File, read.Offset, $"it cannot be read: {read.Cause}") { UnreadableBytes = read.Bytes },
        _ => null,
    };

    /// <summary>Quotes a key, which may be any bytes, for one line of a message.</summary>
    public static string Quote(byte[] key)
    {
        const int BytesMax = 200;
        var text = key.Take(BytesMax).Select(static next =>
            next is >= (byte)' ' and <= (byte)'~' and not ((byte)'"' or (byte)'\\') ? $"{(char)next}" : $"\\x{next:x2}");
        return $"\"{string.Concat(text)}\"{(key.Length > BytesMax ? "..." : "")}";
    }

    /// <summary>Names the file, the offset, the problem and the keys.</summary>
    public string Describe() => $"{File}{(Offset is null ? "" : $", byte {Offset}")}: {Problem}.{DescribeKeys()}";

    /// <summary>Returns a space and a sentence about the affected revisions and keys; empty if none are known.</summary>
    public string DescribeKeys()
    {
        if (Revisions is not var (first, last))
        {
            return "";
        }

        var revisions = first.Main == last.Main ? $"revision {first.Main}"
            : last.Main == long.MaxValue ? $"the revisions from {first.Main} on"
            : $"the revisions {first.Main} to {last.Main}";
        var keys = Keys.Count == 0 ? ""
            : $", with the {(Keys.Count == 1 ? "key" : "keys")} {string.Join(", ", Keys.Select(Quote))}";
        return $" This affects {revisions}{keys}{(Keys.Count >= KeysMax ? " and perhaps more" : "")}.";
    }

    /// <summary>Returns what a function reads, or null if it meets damage.</summary>
    internal static T? UnlessFound<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (IOException failure) when (Of(failure) is not null)
        {
            return null;
        }
    }

    private static DamagedPart PartOf(string file) =>
        file.EndsWith(".wal", StringComparison.Ordinal) ? DamagedPart.Wal
        : file.EndsWith(SnapshotName.Suffix, StringComparison.Ordinal) ? DamagedPart.Snapshot
        : DamagedPart.Backend;
}
