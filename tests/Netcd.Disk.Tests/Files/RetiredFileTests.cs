using System.Runtime.InteropServices;
using System.Text;
using Netcd.Disk.Files;

namespace Netcd.Disk.Tests.Files;

public sealed class RetiredFileTests : IDisposable
{
    private const int Bytes = 9 << 20;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("netcd-");
    private readonly PhysicalFileSystem _files = new();
    private readonly string _path;

    public RetiredFileTests()
    {
        _path = Path.Combine(_folder.FullName, "db");
        File.WriteAllBytes(_path, new byte[Bytes]);
    }

    [Fact]
    public void A_file_stays_intact_until_its_last_link_and_reader_are_gone()
    {
        var backup = _path + ".backup";
        Assert.Equal(0, Link(Encoding.UTF8.GetBytes(_path + '\0'), Encoding.UTF8.GetBytes(backup + '\0')));
        using var retired = _files.Retire(_path);
        Assert.NotNull(retired);
        _files.DeleteFile(_path);
        Assert.False(retired.TryFree());

        using (var reader = _files.Open(backup, FileOpenMode.Observe))
        {
            _files.DeleteFile(backup);
            Assert.False(retired.TryFree());
            Assert.Equal(Bytes, reader.Length);
        }

        Assert.True(retired.TryFree());
    }

    [Fact]
    public void Symlinks_and_small_or_missing_files_are_not_retired()
    {
        File.CreateSymbolicLink(_path + ".link", _path);
        File.WriteAllBytes(_path + ".small", [1]);

        Assert.All([".link", ".small", ".missing"], suffix => Assert.Null(_files.Retire(_path + suffix)));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    [DllImport("libc", EntryPoint = "link")]
    private static extern int Link(byte[] existing, byte[] name);
}
