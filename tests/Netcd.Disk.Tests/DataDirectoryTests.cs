using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.TestKit.Files;
using Netcd.TestKit.Logging;

namespace Netcd.Disk.Tests;

public class DataDirectoryTests
{
    private const string BackendPath = TestDirectory.Root + "/member/snap/db";

    [Theory]
    [InlineData("version.txt", true)] // Kubernetes' etcd image writes it before the first start.
    [InlineData("lost+found", false)] // The root of a file system.
    [InlineData("fixtures", false)] // The certificates of --auto-tls, which are created before the member.
    [InlineData(".keep", false)]
    public void Foreign_files_in_the_directory_are_logged_and_left_alone(string name, bool isForeign)
    {
        var disk = new MemoryFileSystem();
        var logger = new LineLogger();
        disk.CreateDirectory(TestDirectory.Root);
        disk.WriteAll($"{TestDirectory.Root}/{name}", "x"u8);

        DataDirectory.Open(disk, TestDirectory.Options(dialect: null), logger).Dispose();

        Assert.Equal(isForeign, logger.Lines.Any(
            line => line.StartsWith($"{name} does not belong in the data directory", StringComparison.Ordinal)));
        Assert.True(disk.FileExists($"{TestDirectory.Root}/{name}"));
    }

    [Theory]
    [InlineData(Dialect.Etcd23)]
    [InlineData(Dialect.Etcd34)]
    public void A_directory_keeps_its_dialect(Dialect dialect)
    {
        var disk = new MemoryFileSystem();
        TestDirectory.Bootstrap(disk, TestDirectory.Options(dialect)).CloseCleanly();
        using var again = TestDirectory.Open(disk, TestDirectory.Options(dialect: null));
        Assert.True(again.Startup.IsInitialized);
        Assert.Equal(dialect, again.Dialect);
    }

    [Theory]
    [InlineData(Dialect.Etcd23, Dialect.Etcd23)]
    [InlineData(Dialect.Etcd23, null)]
    [InlineData(Dialect.Etcd34, Dialect.Etcd34)]
    [InlineData(Dialect.Etcd34, null)]
    public void An_interrupted_creation_either_restarts_or_has_the_first_save(Dialect first, Dialect? second)
    {
        for (var operation = 1; ; operation++)
        {
            var disk = new MemoryFileSystem();
            disk.FailAt(operation, DiskError.InputOutput, keepFailing: true);
            try
            {
                TestDirectory.Bootstrap(disk, TestDirectory.Options(first)).Dispose();
                break;
            }
            catch (Exception failure) when (failure is DiskFailedException or DataDirectoryException)
            {
                foreach (var kind in Enum.GetValues<CrashKind>())
                {
                    var crashed = disk.Crash(kind, seed: 3);
                    var expected = second ?? Dialect.Etcd34;
                    using (var again = TestDirectory.Open(crashed, TestDirectory.Options(second)))
                    {
                        if (again.Startup.IsInitialized)
                        {
                            again.Recover();
                            expected = first; // The first save reached the disk, although it was never acknowledged.
                        }
                        else
                        {
                            again.Create(TestDirectory.Metadata);
                            again.Wal.Save(TestDirectory.State(term: 1, commit: 0), []);
                        }

                        again.CloseCleanly();
                    }

                    Assert.Equal(expected == Dialect.Etcd34, crashed.FileExists(BackendPath));
                    using var last = TestDirectory.Open(crashed, TestDirectory.Options(dialect: null));
                    Assert.Equal(TestDirectory.State(term: 1, commit: 0), last.Recover().State);
                    Assert.Equal(expected, last.Dialect);
                }
            }
        }
    }

    [Theory]
    [InlineData(null)]
    [InlineData("/wal")]
    public void A_backend_without_its_WAL_is_not_treated_as_a_new_member(string? otherWal)
    {
        var disk = new MemoryFileSystem();
        TestDirectory.Bootstrap(disk, TestDirectory.Options(dialect: null) with { WalPath = "/old" }).CloseCleanly();
        var options = TestDirectory.Options(dialect: null) with { WalPath = otherWal };
        AssertRefused(disk, options, otherWal ?? TestDirectory.Root + "/member/wal", "--wal-dir");
        AssertRefused(disk, options, otherWal ?? TestDirectory.Root + "/member/wal", BackendPath);
        Assert.Empty(disk.List(otherWal ?? TestDirectory.Root + "/member/wal"));
    }

    [Fact]
    public void A_problem_with_the_wal_directory_names_its_flag()
    {
        var disk = new MemoryFileSystem();
        disk.WriteAll("/wal", [1]);
        AssertRefused(disk, TestDirectory.Options(dialect: null) with { WalPath = "/wal" }, "/wal", "another --wal-dir");
        AssertRefused(disk, TestDirectory.Options(dialect: null) with { WalPath = "/wal/sub" }, "/wal/sub", "another --wal-dir");
    }

    [Fact]
    public void A_parent_path_that_is_a_file_is_reported()
    {
        var disk = new MemoryFileSystem();
        disk.WriteAll("/file", [1]);
        AssertRefused(disk, TestDirectory.Options(dialect: null) with { Path = "/file/a/b" }, "/file/a/b",
            "a part of the path, /file, is not a directory");
    }

    [Fact]
    public void An_interrupted_creation_of_a_3_4_directory_never_looks_like_2_3()
    {
        for (var operation = 1; ; operation++)
        {
            var disk = new MemoryFileSystem();
            disk.FailAt(operation, DiskError.InputOutput, keepFailing: true);
            try
            {
                TestDirectory.Bootstrap(disk, TestDirectory.Options(dialect: null)).Dispose();
                break;
            }
            catch (Exception failure) when (failure is DiskFailedException or DataDirectoryException)
            {
                foreach (var kind in Enum.GetValues<CrashKind>())
                {
                    using var again = TestDirectory.Open(disk.Crash(kind, seed: 3), TestDirectory.Options(dialect: null));
                    Assert.Equal(Dialect.Etcd34, again.Dialect);
                }
            }
        }
    }

    [Fact]
    public void A_2_3_directory_is_upgraded_to_3_4_on_request_but_never_downgraded()
    {
        var disk = new MemoryFileSystem();
        TestDirectory.Bootstrap(disk, TestDirectory.Options(Dialect.Etcd23)).CloseCleanly();
        using (var directory = TestDirectory.Open(disk, TestDirectory.Options(Dialect.Etcd34)))
        {
            directory.Recover();
            directory.CloseCleanly();
        }

        Assert.True(disk.FileExists(BackendPath));
        var refused = Assert.Throws<DataDirectoryException>(() => TestDirectory.Open(disk, TestDirectory.Options(Dialect.Etcd23)));
        Assert.Equal(BackendPath, refused.Path);
    }

    [Fact]
    public void Trailing_zeros_from_a_crash_are_truncated_in_the_2_3_dialect()
    {
        var disk = new MemoryFileSystem();
        TestDirectory.Bootstrap(disk, TestDirectory.Options(Dialect.Etcd23)).CloseCleanly();
        var log = disk.ReadAll(TestDirectory.FirstSegment);
        disk.WriteAll(TestDirectory.FirstSegment, [.. log, .. new byte[100]]);
        using var directory = TestDirectory.Open(disk, TestDirectory.Options(dialect: null));
        directory.Recover();
        Assert.Equal(log, disk.ReadAll(TestDirectory.FirstSegment));
    }

    [Fact]
    public void A_data_directory_path_that_is_a_file_is_reported()
    {
        var disk = new MemoryFileSystem();
        disk.WriteAll(TestDirectory.Root, [1]);
        AssertRefused(disk, TestDirectory.Options(dialect: null), TestDirectory.Root, "is a file, not a directory");
    }

    [Fact]
    public void A_proxy_directory_is_rejected_with_or_without_member_data()
    {
        var disk = new MemoryFileSystem();
        disk.CreateDirectory(TestDirectory.Root + "/proxy");
        AssertRefused(disk, TestDirectory.Options(dialect: null), TestDirectory.Root, "belongs to a proxy");
        disk.CreateDirectory(TestDirectory.Root + "/member");
        AssertRefused(disk, TestDirectory.Options(dialect: null), TestDirectory.Root, "both a member and a proxy");
    }

    [Fact]
    public void A_wrong_WAL_directory_is_not_treated_as_a_new_member()
    {
        var disk = new MemoryFileSystem();
        TestDirectory.Bootstrap(disk, TestDirectory.Options(dialect: null)).CloseCleanly();
        var options = TestDirectory.Options(dialect: null) with { WalPath = "/wal" };
        AssertRefused(disk, options, "/wal", "--wal-dir");
    }

    [Fact]
    public void A_dedicated_WAL_directory_is_used_directly()
    {
        var disk = new MemoryFileSystem();
        var options = TestDirectory.Options(dialect: null) with { WalPath = "/wal" };
        TestDirectory.Bootstrap(disk, options).CloseCleanly();
        Assert.True(disk.FileExists("/wal/0000000000000000-0000000000000000.wal"));
        Assert.False(disk.DirectoryExists(TestDirectory.Root + "/member/wal"));
        using var again = TestDirectory.Open(disk, options);
        Assert.Equal(TestDirectory.Metadata, again.Recover().Metadata);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void The_etcd_2_0_layout_is_migrated_even_after_a_crash_halfway(int movedBefore)
    {
        var disk = new MemoryFileSystem();
        TestDirectory.Bootstrap(disk, TestDirectory.Options(Dialect.Etcd23)).CloseCleanly();
        var unfinished = TestDirectory.Root + "/member.tmp";
        disk.Rename(TestDirectory.Root + "/member", unfinished);
        if (movedBefore < 2)
        {
            disk.Rename(unfinished + "/wal", TestDirectory.Root + "/wal");
        }

        if (movedBefore < 1)
        {
            disk.Rename(unfinished + "/snap", TestDirectory.Root + "/snap");
            disk.DeleteFile(unfinished);
        }

        using var directory = TestDirectory.Open(disk, TestDirectory.Options(dialect: null));
        Assert.Equal(TestDirectory.Metadata, directory.Recover().Metadata);
        Assert.Equal(["member"], disk.List(TestDirectory.Root));
    }

    [Theory]
    [InlineData(DiskError.Denied, "owner")]
    [InlineData(DiskError.ReadOnly, "writable")]
    [InlineData(DiskError.Full, "space")]
    public void An_OS_error_is_reported_in_one_line_with_advice(DiskError error, string advice)
    {
        var disk = new MemoryFileSystem();
        disk.FailAt(operation: 1, error, keepFailing: true);
        var refused = Assert.Throws<DataDirectoryException>(() => TestDirectory.Open(disk, TestDirectory.Options(dialect: null)));
        Assert.Contains(advice, refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', refused.Message);
    }

    [Fact]
    public void A_directory_in_use_cannot_be_opened_again()
    {
        var root = Directory.CreateTempSubdirectory("netcd-disk-");
        try
        {
            var options = new DataDirectoryOptions { Path = Path.Combine(root.FullName, "data") };
            var running = TestDirectory.Bootstrap(new PhysicalFileSystem(), options);
            var refused = Assert.Throws<DataDirectoryException>(() => TestDirectory.Open(new PhysicalFileSystem(), options));
            Assert.Contains("locked by another process", refused.Message, StringComparison.Ordinal);

            running.CloseCleanly();
            using var next = TestDirectory.Open(new PhysicalFileSystem(), options);
            Assert.True(next.Startup.IsInitialized);
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    [Fact]
    public void Files_and_directories_are_created_with_etcds_modes()
    {
        if (OperatingSystem.IsWindows())
        {
            return; // Windows has no Unix file modes.
        }

        var root = Directory.CreateTempSubdirectory("netcd-disk-");
        try
        {
            var data = Path.Combine(root.FullName, "data");
            TestDirectory.Bootstrap(new PhysicalFileSystem(), new DataDirectoryOptions { Path = data }).CloseCleanly();
            const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            foreach (var directory in (string[])["", "member", "member/wal", "member/snap"])
            {
                Assert.Equal(OwnerOnly | UnixFileMode.UserExecute, File.GetUnixFileMode(Path.Combine(data, directory)));
            }

            foreach (var file in Directory.GetFiles(data, "*", SearchOption.AllDirectories))
            {
                Assert.Equal(OwnerOnly, File.GetUnixFileMode(file));
            }
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    [Fact]
    public void A_file_is_not_synced_as_if_it_were_a_directory()
    {
        if (OperatingSystem.IsWindows())
        {
            return; // Windows does not sync directories.
        }

        // Guards the value of O_DIRECTORY, which differs between processor architectures.
        var root = Directory.CreateTempSubdirectory("netcd-disk-");
        try
        {
            var file = Path.Combine(root.FullName, "file");
            File.WriteAllText(file, "");

            var refused = Assert.Throws<DiskFailedException>(() => new PhysicalFileSystem().SyncDirectory(file));

            Assert.Equal(DiskError.WrongKind, refused.Error);
            new PhysicalFileSystem().SyncDirectory(root.FullName);
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    private static void AssertRefused(MemoryFileSystem disk, DataDirectoryOptions options, string path, string text)
    {
        var refused = Assert.Throws<DataDirectoryException>(() => TestDirectory.Open(disk, options));
        Assert.Equal(path, refused.Path);
        Assert.Contains(text, refused.Message, StringComparison.Ordinal);
    }
}
