using System.Buffers.Binary;
using System.Text;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend;

/// <summary>
/// The key in a <c>db</c> that records whether the file contains all of its member's v3 writes. All zeros means that the log may have
/// more.
/// </summary>
internal static class CurrentFlag
{
    public static readonly byte[] Key = Encoding.ASCII.GetBytes(Name);

    private const string Name = "netcd_current";

    /// <summary>
    /// Two words, so that the value contains an aligned word wherever bbolt puts it. An aligned word cannot span two sectors.
    /// </summary>
    private const int ValueBytes = 2 * sizeof(ulong);

    /// <summary>The CRC-32C polynomial. XORing it into a file at any offset leaves the <see cref="BackendChecksums"/> valid.</summary>
    private const ulong SetWord = 0x1_05EC_76F1;

    /// <summary>A <c>meta</c> bucket with only the cleared flag.</summary>
    public static BackendBucket Cleared => new(BoltLayout.MetaBucket, [(Key, ValueOf(isCurrent: false))]);

    /// <summary>The value for a new file.</summary>
    public static byte[] ValueOf(bool isCurrent) => ValueOf(isCurrent, wordOffset: 0);

    /// <summary>Reads the flag. Returns null if there is none, because etcd or an older netcd wrote the file.</summary>
    public static bool? Read(IFile file, BoltReader reader)
    {
        if (Find(reader) is not { } offset)
        {
            return null;
        }

        Span<byte> value = stackalloc byte[ValueBytes];
        file.Read(offset, value);
        return value.ContainsAnyExcept((byte)0);
    }

    /// <summary>Changes the flag in place, atomically and durably. Does nothing to a file without one.</summary>
    public static void Write(IFile file, bool isCurrent)
    {
        var reader = new BoltReader(file);
        if (Find(reader) is { } offset && Read(file, reader) != isCurrent)
        {
            file.Write(offset, ValueOf(isCurrent, wordOffset: (int)(-offset & (sizeof(ulong) - 1))));
            file.Sync();
        }
    }

    private static byte[] ValueOf(bool isCurrent, int wordOffset)
    {
        var value = new byte[ValueBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(value.AsSpan(wordOffset), isCurrent ? SetWord : 0);
        return value;
    }

    private static long? Find(BoltReader reader) =>
        reader.Find(BoltLayout.MetaBucket, Name) is { Bytes: ValueBytes } value ? value.Offset : null;
}
