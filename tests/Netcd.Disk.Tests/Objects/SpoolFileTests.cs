using Netcd.Disk.Files;
using Netcd.Disk.Objects;
using Netcd.TestKit.Files;

namespace Netcd.Disk.Tests.Objects;

public sealed class SpoolFileTests
{
    private const int MiB = 1024 * 1024;

    [Fact]
    public void A_spool_leaves_the_member_its_space()
    {
        var disk = new SmallDisk { Free = 258 * MiB };
        using (var spool = new SpoolFile(disk, "/"))
        {
            Assert.True(spool.TryAdd("a", Enumerable.Repeat((byte)1, MiB).ToArray()));
            Assert.True(spool.TryAdd("b", [2]));
            Assert.False(spool.TryAdd("c", new byte[MiB]));
            Assert.True(spool.Take() is ("a", { Length: MiB } content) && !content.AsSpan().ContainsAnyExcept((byte)1));
            disk.Free = 100 * MiB;
            Assert.Contains("needs the space", Assert.Throws<IOException>(() => spool.Take()).Message, StringComparison.Ordinal);
        }

        Assert.Empty(disk.List("/"));
    }

    private sealed class SmallDisk : IFileSystem
    {
        private readonly MemoryFileSystem _files = new();

        public long Free { get; set; }

        public long FreeBytes(string directory) => Free;

        public IFile Open(string path, FileOpenMode use) => _files.Open(path, use);

        public bool FileExists(string path) => _files.FileExists(path);

        public bool DirectoryExists(string path) => _files.DirectoryExists(path);

        public void CreateDirectory(string path) => _files.CreateDirectory(path);

        public IReadOnlyList<string> List(string path) => _files.List(path);

        public void Rename(string from, string to) => _files.Rename(from, to);

        public void DeleteFile(string path) => _files.DeleteFile(path);

        public IDisposable? TryLockDirectory(string path) => _files.TryLockDirectory(path);

        public void SyncDirectory(string path) => _files.SyncDirectory(path);
    }
}
