using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Disk.Salvage;
using Netcd.Raft.Log;
using Netcd.Server.Backup;
using Netcd.Server.Options;
using Netcd.Server.Startup;
using Netcd.TestKit.Fixtures;

namespace Netcd.Server.Tests.Startup;

/// <summary>A directory as etcd 3.8 leaves it at cluster version 3.7: that of etcd 3.7.1 without its <c>.snap</c> files.</summary>
public sealed class MissingSnapshotFileTests : IDisposable
{
    private const ulong BackendIndex = 227;
    private const int PageBytes = 4096;

    private readonly PhysicalFileSystem _files = new();
    private readonly EtcdFixture _fixture = EtcdFixture.Unpack("etcd-3.7.1-v3");

    private DataDirectoryOptions Options => new() { Path = _fixture.DataDirectories[0] };

    private DirectoryReader Reader => new(_files, Options);

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(1, true)] // One is left from before the upgrade.
    public async Task A_member_starts_from_db_and_again_from_its_own_snapshot(int filesKept, bool isPurged)
    {
        var before = StoredMembership.Read(_files, Options).View;
        Strip(filesKept, isPurged);

        await using var running = await StartAsync();
        await running.PutAsync("/k", "v");
        await running.RestartAsync();
        await running.PutAsync("/other", "v");

        var view = running.Member.Cluster;
        Assert.Equal(("v", 109, "3.7.0"), (running.Read("/k"), running.Member.V3.Store.CurrentRevision, view.Version));
        Assert.Equal(Assert.Single(before.Members).Value.PeerUrls.ToArray(), Assert.Single(view.Members).Value.PeerUrls.ToArray());
        Assert.Equal(Assert.Single(before.Removed), Assert.Single(view.Removed));
    }

    [Fact]
    public void The_offline_tools_read_the_members_from_db()
    {
        Strip(filesKept: 0, isPurged: true);

        var (member, v3) = Reader.ReadWithV3Data();
        v3?.Dispose();

        Assert.Equal(new EntryId(Term: 2, BackendIndex), member.Content.Snapshot?.Id);
        Assert.Equal("n37c", StoredMembership.Of(member.Content).Self?.Name);
        Assert.Equal("3.7.0", LogReplay.ReadMembers(member.Content).Version);
        Assert.Empty(Reader.SnapshotFiles);
    }

    [Fact]
    public async Task A_member_that_has_written_since_does_not_go_on_without_its_file()
    {
        Strip(filesKept: 0, isPurged: true);
        var backend = await File.ReadAllBytesAsync(Reader.Backend);
        await using (var running = await StartAsync())
        {
            await running.PutAsync("/k", "v");
        }

        await File.WriteAllBytesAsync(Reader.Backend, backend);
        Strip(filesKept: 0, isPurged: false);

        Assert.Throws<WalCorruptException>(() => Reader.Read());
    }

    [Fact]
    public async Task A_salvage_of_db_leaves_a_directory_that_starts()
    {
        Strip(filesKept: 0, isPurged: true);
        var backend = await File.ReadAllBytesAsync(Reader.Backend);
        var value = Convert.FromBase64String($"{_fixture.Facts.GetProperty("answers").GetProperty("keys")[0].GetProperty("value")}");
        backend.AsSpan(backend.AsSpan().IndexOf(value) / PageBytes * PageBytes, PageBytes).Clear();
        await File.WriteAllBytesAsync(Reader.Backend, backend);

        var (repaired, _) = DirectorySalvage.Run(
            _files, Options, commitsAll: true, static _ => default, static log => LogFolding.Fold(log, DateTimeOffset.UnixEpoch),
            static _ => { });

        Assert.Contains(Reader.Wal, repaired);
        await using var running = await StartAsync();
        Assert.Equal("3.7.0", running.Member.Cluster.Version);
    }

    /// <summary>The segment's name says where the log begins.</summary>
    private void Strip(int filesKept, bool isPurged)
    {
        foreach (var file in Reader.SnapshotFiles.Skip(filesKept))
        {
            File.Delete(file);
        }

        if (isPurged)
        {
            File.Move(Directory.GetFiles(Reader.Wal, "*.wal").Single(), Path.Combine(Reader.Wal, $"{1:x16}-{200:x16}.wal"));
        }
    }

    private Task<RunningMember> StartAsync() =>
        RunningMember.StartAsync(_files, new MemberOptions { Name = "n37c", DataDirectory = Options.Path, ServesV3 = true });
}
