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
}
