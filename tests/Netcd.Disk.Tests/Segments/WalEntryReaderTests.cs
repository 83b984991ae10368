using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.TestKit.Files;

namespace Netcd.Disk.Tests.Segments;

/// <summary>The log has the entries 1 to 12 of term 1, of which term 2 has overwritten those from 6 on, up to 20.</summary>
public sealed class WalEntryReaderTests : IDisposable
{
    private const string WalPath = TestDirectory.Root + "/member/wal";
    private const int EntryBytes = 300;

    private readonly MemoryFileSystem _disk = new();
    private readonly DataDirectory _directory;
    private readonly List<Damage> _reported = [];

    public WalEntryReaderTests()
    {
        _directory = TestDirectory.Create(_disk, TestDirectory.Options(Dialect.Etcd34) with { SegmentBytes = 1000, WalsMax = 1 });
        _directory.OnDamage = _reported.Add;
        foreach (var entry in Entries(term: 1, first: 1, last: 12).Concat(Entries(term: 2, first: 6, last: 20)))
        {
            _directory.Wal.Save(TestDirectory.State(entry.Term, commit: 0), [entry]);
        }
    }

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(1, 1)]
    [InlineData((2 * EntryBytes) + 100, 2)]
    [InlineData(int.MaxValue, 20)]
    public void Every_read_has_the_entries_of_its_term_whatever_was_read_before(int bytesMax, int countMax)
    {
        foreach (var first in Enumerable.Range(1, 20).Concat(Enumerable.Range(1, 20).Reverse()))
        {
            var (term, last) = first < 6 ? (1UL, 5) : (2UL, 20);

            var entries = _directory.ReadEntries(new LogRead(MemberId.None, new EntryId(term, (ulong)first), (ulong)last, bytesMax));

            TestDirectory.AssertSame(Entries(term, first, last).Take(countMax), entries);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Damage_fails_the_read_and_is_reported_if_a_start_needs_the_segment(bool isReleased)
    {
        _directory.ReleaseWal(isReleased ? 20UL : 0);
        var path = $"{WalPath}/{_disk.List(WalPath)[^3]}";
        using var file = _disk.Open(path, FileOpenMode.Edit);
        file.Write(offset: 500, new byte[file.Length - 500]);

        Assert.Contains(path, Assert.Throws<IOException>(() => ReadFrom(6)).Message, StringComparison.Ordinal);
        Assert.Equal(isReleased ? null : path, _reported.SingleOrDefault()?.File);
    }

    [Fact]
    public void Segments_stay_for_a_follower_only_while_the_disk_has_room()
    {
        _directory.KeepWalAfter(14);
        _directory.ReleaseWal(20);
        _directory.Purge();

        Assert.True(_directory.HasSpareWal);
        TestDirectory.AssertSame(Entries(term: 2, first: 15, last: 20), ReadFrom(15));
        Assert.Throws<FileNotFoundException>(() => ReadFrom(2));

        _disk.ReportedFreeBytes = 100_000_000;
        _directory.PurgeWal();

        Assert.False(_directory.HasSpareWal);
        Assert.Throws<FileNotFoundException>(() => ReadFrom(15));
        Assert.Empty(_reported);
    }

    private static IEnumerable<Entry> Entries(ulong term, int first, int last) =>
        Enumerable.Range(first, last - first + 1).Select(index => TestDirectory.Entry(term, (ulong)index, EntryBytes + (int)term));

    private IReadOnlyList<Entry> ReadFrom(ulong first) =>
        _directory.ReadEntries(new LogRead(MemberId.None, new EntryId(2, first), LastIndex: 20, int.MaxValue));
}
