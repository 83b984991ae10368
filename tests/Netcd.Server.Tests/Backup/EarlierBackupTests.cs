using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Raft.Log;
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
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task After_a_rollback_no_write_has_the_time_of_its_second_upload(bool isLastUploadLost)
    {
        await using var run = await ArchivedCluster.StartAsync(new ArchiveOptions(PathOf("-new")), static options => options, "a");
        foreach (var key in (string[])["a", "b", "c"])
        {
            await run.PutAsync(key, "1");
            await run.WaitForArchiveAsync();
        }

        var state = await run.DescribeAsync();
        await run.Cluster.StopAsync("a");
        var span = Assert.Single(run.ReadSpans());
        var names = run.Store.ListSegments(LogSegmentName.FolderOf(span.Chain), after: "");
        UploadAsRolledBack(run.Store, span, [.. names.SelectMany(name => run.Store.ReadSegment(name).Entries)]);
        var before = new PointInTime { Time = span.Last.Time.AddMinutes(30) };

        if (isLastUploadLost)
        {
            run.Store.Objects.Delete($"{names[^1]}");
            var refusal = Assert.Throws<ArchiveException>(() => run.Restore(before, run.ReadSpans()));
            Assert.Contains("cannot tell which writes came before", refusal.Message, StringComparison.Ordinal);
        }
        else
        {
            Assert.Equal(state, run.Restore(before, run.ReadSpans()));
        }
    }

    /// <summary>Writes what 0.2.0 does an hour later: one segment of version 1, with all writes and the empty one of its start.</summary>
    private static void UploadAsRolledBack(ArchiveStore store, ArchiveSpan span, List<ArchivedEntry> entries)
    {
        var previous = store.ReadManifest(span.Bases[0]).Head;
        var own = span.Last with { Id = new EntryId(span.Last.Id.Term + 1, span.Last.Id.Index + 1), RequestId = 0 };
        entries.Add(new ArchivedEntry(new Entry { Id = own.Id, Type = EntryType.Normal, Data = default }, own, ApplyRules.None));
        var lateMs = span.Last.TimeMs + 3_600_000;
        var name = $"{LogSegmentName.OfVersion1(span.Chain, previous.NextIndex)}";
        store.Objects.TryCreate(name, store.Seal(name, bytesHint: 0, output =>
        {
            new ChainHead(own with { TimeMs = lateMs }, Segments: 1, LogBytes: 0).Write(output);
            previous.Last.Write(output);
            output.Write(0UL);
            foreach (var archived in entries)
            {
                (archived.Point with { TimeMs = lateMs }).Write(output);
                output.Write((byte)archived.Entry.Type);
                output.Write((uint)archived.DefaultRules);
                output.Write(archived.Entry.Data.Length);
                output.Write(archived.Entry.Data.Span);
            }
        }));
    }

    private string PathOf(string suffix) => Path.Combine(_fixture.Root, Name + suffix);
}
