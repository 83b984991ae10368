using Netcd.Raft.Log;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;
using Netcd.TestKit.Processes;

namespace Netcd.Server.Tests.Backup;

public sealed class SegmentPathTests : IDisposable
{
    private static readonly ChainName Chain = new(Cluster: 1, History: 2, StartMs: 3);

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void It_follows_the_parents_across_folders_and_past_other_writers()
    {
        LogSegmentName[] path = [Segment(999, 11, 20, writer: 7, parent: 7), Segment(1000, 21, 30, 8, 7), Segment(1001, 31, 40, 8, 8)];
        LogSegmentName[] others = [Segment(998, 1, 10, 7, 7), Segment(1000, 21, 30, 7, 7), Segment(1000, 21, 25, 9, 7)];

        Assert.Equal(path, Find([.. path, .. others], after: 15, path[^1]));
    }

    [Fact]
    public void It_passes_through_segments_of_both_versions()
    {
        LogSegmentName[] path =
            [Version1(1), Version1(11), Segment(3, 21, 30, writer: 7, parent: 0), Version1(31), Segment(5, 41, 50, 8, 0)];

        Assert.Equal(path, Find([.. path, Version1(21)], after: 0, path[^1]));
    }

    [Fact]
    public void It_reaches_the_segments_before_a_missing_one_but_none_of_a_clone()
    {
        LogSegmentName[] path = [Segment(1, 1, 10, writer: 7, parent: 0), Segment(4, 31, 40, 7, 7)];
        var voided = new WriterClaim(Chain.Cluster, Chain.History, Writer: 9, From: default, Latest: default) { IsVoid = true };

        Assert.Equal(path, Find([.. path, Segment(2, 11, 20, writer: 9, parent: 7), voided], after: 0, path[^1]));
    }

    private static LogSegmentName Segment(long number, ulong first, ulong last, uint writer, uint parent) =>
        new(Chain, number, first, last, writer, parent);

    private static LogSegmentName Version1(ulong first) => LogSegmentName.OfVersion1(Chain, first);

    private LogSegmentName[] Find(object[] names, ulong after, LogSegmentName last)
    {
        using var store = ArchiveStore.Open(new ArchiveOptions(_directory.Path));
        Array.ForEach(names, name => store.Objects.TryCreate($"{name}", new byte[1]));
        var point = new ArchivePoint { Id = new EntryId(Term: 1, last.Last) };
        var end = new ChainHead(point, last.Number, LogBytes: 0) { Writer = last.Writer };
        return [.. new SegmentPath(store, Chain).Find(after, end)];
    }
}
