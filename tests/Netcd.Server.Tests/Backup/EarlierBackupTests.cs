using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;
using Netcd.TestKit.Fixtures;

namespace Netcd.Server.Tests.Backup;

/// <summary>Tests the backups that netcd 0.2.0 has written.</summary>
public sealed class EarlierBackupTests : IDisposable
{
    private const string Name = "netcd-6acc161d-v3";

    private readonly EtcdFixture _fixture = EtcdFixture.Unpack(Name);

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData("-archive", null, 124, 23)]
    [InlineData("-archive", 49L, 49, 13)]
    [InlineData("-encrypted", null, 40, 11)]
    public void They_restore(string backup, long? asked, long revision, int keys)
    {
        using var store = ArchiveStore.Open(new ArchiveOptions(PathOf(backup)) { KeyFile = backup == "-encrypted" ? PathOf(".key") : "" });
        var span = Assert.Single(ArchiveSpan.Read(store, store.ListBases(), Assert.Fail));

        using var replay = ArchiveReplay.Open(store, span, new() { Revision = asked }, _fixture.Root, static _ => { });

        var found = (V3Result.Found)replay.V3Store.Range(new RangeRequest(new KeyRange(new byte[1], new byte[1])));
        Assert.Equal((revision, keys), (replay.Point.Revision, found.Keys.Count));
        ArchiveReplay.Verify(store, span, _fixture.Root, static _ => { });
    }

    [Fact]
    public async Task An_upgraded_member_continues_them_without_a_gap()
    {
        var archive = new ArchiveOptions(PathOf("-archive")) { Retention = TimeSpan.FromDays(36_500) };
        await using var run = await ArchivedCluster.StartAsync(archive, static options => options, isDown: false);
        var before = Assert.Single(run.ReadSpans());
        run.Cluster.Clock.Jump(before.Last.Time.AddMinutes(1) - run.Cluster.Clock.GetUtcNow());
        var disk = run.Cluster.PrepareDisk("a");
        foreach (var path in Directory.GetFiles(PathOf("-stopped"), "*", SearchOption.AllDirectories))
        {
            var copy = $"/data/{Path.GetRelativePath(PathOf("-stopped"), path)}";
            disk.CreateDirectory(copy[..copy.LastIndexOf('/')]);
            disk.WriteAll(copy, await File.ReadAllBytesAsync(path));
        }

        await run.Cluster.RestartAsync("a");
        await run.Cluster.PublishedAsync();
        await run.Cluster.PutAsync(run.Cluster["a"], "later", "1");
        await run.WaitForArchiveAsync();

        var after = Assert.Single(run.ReadSpans());
        Assert.Equal((before.Chain, before.First), (after.Chain, after.First));
        Assert.Contains("/later=1", run.Restore(new(), [after]), StringComparison.Ordinal);
        run.Verify();

        // The reader of 0.2.0 sees no new segment. It takes this for the newest base, and refuses the end.
        var newest = run.Store.Objects.List(ArchiveStore.BaseFolder, after: "").Select(BaseName.Parse).OfType<BaseName>()
            .Where(name => name.Chain.History == after.Chain.History).MaxBy(static name => name.Chain.StartMs);
        var refusal = Assert.Throws<ArchiveException>(() => run.Store.ReadManifest(newest));
        Assert.Contains("has format version 2", refusal.Message, StringComparison.Ordinal);
        Assert.NotEqual(after.Chain.Cluster, newest.Chain.Cluster);
    }

    private string PathOf(string suffix) => Path.Combine(_fixture.Root, Name + suffix);
}
