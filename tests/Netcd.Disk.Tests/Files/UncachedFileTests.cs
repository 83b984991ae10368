using Microsoft.Win32.SafeHandles;
using Netcd.Disk.Files;
using Netcd.TestKit.Processes;

namespace Netcd.Disk.Tests.Files;

public sealed class UncachedFileTests
{
    [Theory]
    [InlineData(0, 88)]
    [InlineData(4095, 2)]
    [InlineData(1, 599_000)]
    [InlineData(599_990, 5000)]
    [InlineData(700_000, 10)]
    public void Reads_need_no_alignment(int offset, int bytes)
    {
        using var directory = new TemporaryDirectory();
        var path = Path.Combine(directory.Path, "file");
        var content = new byte[600_001];
        new Random(1).NextBytes(content);
        File.WriteAllBytes(path, content);
        using var file = new PhysicalFileSystem().Open(path, FileOpenMode.Uncached);
        var buffer = new byte[bytes];

        var read = file.Read(offset, buffer);

        Assert.Equal(content.Skip(offset).Take(bytes), buffer[..read]);
    }

    [Theory]
    [InlineData(5, true)] // EIO
    [InlineData(61, true)] // ENODATA: a direct read of a bad sector
    [InlineData(74, true)] // EBADMSG: a checksum of the file system
    [InlineData(84, true)] // EILSEQ: the disk's protection information
    [InlineData(117, true)] // EUCLEAN
    [InlineData(12, false)] // ENOMEM
    [InlineData(22, false)] // EINVAL, whatever the alignment
    public void Each_error_of_a_medium_is_damage_at_its_place(int linuxErrno, bool isDamage)
    {
        using var directory = new TemporaryDirectory();
        using var file = Open(directory, new byte[20_000], (handle, blocks, offset) =>
            offset <= 9000 && offset + blocks.Length > 9000
                ? throw new IOException("failed", linuxErrno)
                : RandomAccess.Read(handle, blocks, offset));

        Assert.Equal(4096, file.Read(offset: 4096, new byte[4096]));
        var damage = Damage.Of(Assert.Throws<DiskFailedException>(() => file.Read(offset: 8192, new byte[4096])));

        if (OperatingSystem.IsLinux())
        {
            Assert.Equal(
                isDamage ? "Backend 8192 4096" : null, damage is null ? null : $"{damage.Part} {damage.Offset} {damage.UnreadableBytes}");
        }
    }

    [Theory]
    [InlineData(16_384)]
    [InlineData(131_072)]
    public void A_file_system_may_demand_larger_blocks(int blockBytes)
    {
        using var directory = new TemporaryDirectory();
        var content = new byte[600_001];
        new Random(1).NextBytes(content);
        var invalidArgument = OperatingSystem.IsWindows() ? unchecked((int)0x80070057) : 22;
        using var file = Open(directory, content, (handle, blocks, offset) => offset % blockBytes != 0 || blocks.Length % blockBytes != 0
            ? throw new IOException("not aligned", invalidArgument)
            : RandomAccess.Read(handle, blocks, offset));
        var buffer = new byte[content.Length];

        var read = file.Read(offset: 4097, buffer);

        Assert.Equal(content.AsSpan(4097), buffer.AsSpan(0, read));
    }

    private static UncachedFile Open(TemporaryDirectory directory, byte[] content, Func<SafeFileHandle, Span<byte>, long, int> read)
    {
        var path = directory.Child("db");
        File.WriteAllBytes(path, content);
        return new UncachedFile(path, File.OpenHandle(path)) { ReadBlocks = read };
    }
}
