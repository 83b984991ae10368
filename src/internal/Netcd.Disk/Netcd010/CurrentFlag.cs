using System.Text;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;

namespace Netcd.Disk.Netcd010;

/// <summary>
/// The key in which netcd 0.1.0 recorded whether its <c>db</c> had all v3 writes. All zeros means that the log may have had many more.
/// </summary>
internal static class CurrentFlag
{
    public static readonly byte[] Key = Encoding.ASCII.GetBytes(Name);

    private const string Name = "netcd_current";

    /// <summary>
    /// The value in every new file, without which 0.1.0 would warn. 0.1.0 clears it in place. It is the CRC-32C polynomial, so that leaves
    /// all checksums valid.
    /// </summary>
    public static ReadOnlySpan<byte> Set => [0xF1, 0x76, 0xEC, 0x05, 0x01, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    /// <summary>Reads the flag. Returns null if there is none.</summary>
    public static bool? Read(IFile file, BoltReader reader)
    {
        if (reader.Find(BoltLayout.MetaBucket, Name) is not { } found || found.Bytes != Set.Length)
        {
            return null;
        }

        Span<byte> value = stackalloc byte[Set.Length];
        file.Read(found.Offset, value);
        return value.ContainsAnyExcept((byte)0);
    }
}
