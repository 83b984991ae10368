using Netcd.Disk.Files;

namespace Netcd.Server.Backup;

/// <summary>A snapshot file is compressed, as backup jobs leave it. It must not be called damaged.</summary>
public sealed class CompressedFileException(string path, string format)
    : IOException($"{path} is compressed with {format}. Unpack it first.")
{
    /// <summary>Returns the format that the first bytes of a file announce; null if there is none.</summary>
    public static string? FindFormat(IFile file)
    {
        Span<byte> start = stackalloc byte[4];
        return start[..file.Read(offset: 0, start)] switch
        {
            [0x1f, 0x8b, ..] => "gzip",
            [0x28, 0xb5, 0x2f, 0xfd] => "zstd",
            [0xfd, (byte)'7', (byte)'z', (byte)'X'] => "xz",
            [(byte)'B', (byte)'Z', (byte)'h', _] => "bzip2",
            [0x04, 0x22, 0x4d, 0x18] => "lz4",
            [(byte)'P', (byte)'K', 3, 4] => "zip",
            _ => null,
        };
    }
}
