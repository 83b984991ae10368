using Netcd.Disk.Files;
using Netcd.Disk.Repair;
using Netcd.Disk.Segments;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.TestKit.Files;
using static Netcd.Disk.Tests.TestDirectory;

namespace Netcd.Disk.Tests.Repair;

/// <summary>What is left of a damaged log is found with little memory, and past sectors that cannot be read.</summary>
public sealed class RemainsTests
{
    private const int Entries = 200;
    private const int EntryBytes = 40_000;
    private const int LogBytes = Entries * EntryBytes;
    private const int EntriesPerSnapshot = 20;

    private static readonly DataDirectoryOptions Directory = Options(Dialect.Etcd34);

    private readonly MemoryFileSystem _disk = new();

    [Fact]
    public void The_rest_of_a_segment_is_not_loaded_to_judge_or_skip_damage()
    {
        Fill(Directory);
        Zero(FirstSegment, offset: 8192);
        using var file = _disk.Open(FirstSegment, FileOpenMode.Read);
        var reader = new SegmentReader(file, crc: 0);
        while (reader.Next())
        {
            Assert.NotEqual(RecordType.Entry, reader.Type);
        }

        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Equal(TailVerdict.Damaged, TailExaminer.Examine(file, reader, hasMarks: false).Verdict);
        Assert.True(reader.TrySkipDamage());
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, LogBytes / 4);
    }

    [Theory]
    [InlineData(LogBytes, 2)]
    [InlineData(EntryBytes, Entries - EntriesPerSnapshot)]
    public void A_tail_that_is_too_large_begins_at_a_later_snapshot(long bytesMax, ulong start)
    {
        Fill(Directory);
        Zero(FirstSegment, offset: 8192);
        using var remains = new Remains(_disk, Directory);

        var tail = remains.FindIntactTail(bytesMax);

        Assert.Equal((start, (ulong)Entries), (tail?.Start.Index, tail?.Entries[^1].Index));
    }

    [Fact]
    public void Older_segments_are_not_loaded_if_a_newer_one_is_damaged()
    {
        Fill(Directory with { SegmentBytes = LogBytes / 8, WalsMax = 0 });
        Zero(Path.Combine(Root, "member/wal", _disk.List(Root + "/member/wal")[^1]), offset: 8192);
        using var remains = new Remains(_disk, Directory);
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Null(remains.FindLogStart(bytesMax: 0));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, LogBytes);
    }

    [Fact]
    public void A_patch_does_not_hold_more_of_its_own_log_than_it_may()
    {
        Fill(Directory);
        Zero(FirstSegment, offset: LogBytes / 2 / 4096 * 4096);
        using var remains = new Remains(_disk, Directory);
        var (tail, own) = (remains.FindIntactTail(LogBytes)!, new IntactPieces(_disk, Directory));

        Assert.NotNull(LogPatch.Begin(tail, EntryId.Zero, members: null, own, LogBytes));
        Assert.Null(LogPatch.Begin(tail, EntryId.Zero, members: null, own, LogBytes / 4));
    }

    [Fact]
    public void What_follows_an_unreadable_sector_is_found_and_sent()
    {
        Fill(Directory);
        _disk.BreakSector(FirstSegment, offset: 8192);
        using var remains = new Remains(_disk, Directory);

        Assert.Equal((Metadata, 2UL), (remains.Identity, remains.FindIntactTail(LogBytes)?.Start.Index));
        AssertSame([Entry(1, 5, EntryBytes), Entry(1, 6, EntryBytes)], new IntactPieces(_disk, Directory).ReadEntries(first: 5, last: 6));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_unreadable_end_is_no_torn_write(bool followsZeros)
    {
        Fill(Directory);
        Zero(FirstSegment, offset: 8192);
        var end = _disk.ReadAll(FirstSegment).AsSpan().LastIndexOfAnyExcept((byte)0);
        var lost = (end - (EntryBytes / 2)) / 4096 * 4096;
        if (followsZeros)
        {
            Zero(FirstSegment, lost - 4096);
        }

        for (var offset = lost; offset <= end; offset += 4096)
        {
            _disk.BreakSector(FirstSegment, offset);
        }

        using var remains = new Remains(_disk, Directory);

        Assert.Null(remains.FindIntactTail(LogBytes));
    }

    [Fact]
    public void A_vote_whose_type_has_flipped_to_metadata_is_not_skipped()
    {
        using (var directory = Create(_disk, Directory))
        {
            directory.Wal.Save(State(term: 1, commit: 1), [Entry(term: 1, index: 1, EntryBytes)]);
            directory.Wal.Save(State(term: 2, commit: 1), []);
        }

        using (var file = _disk.Open(FirstSegment, FileOpenMode.Edit))
        {
            for (var reader = new SegmentReader(file, crc: 0); reader.Next();)
            {
                if (reader.Type == RecordType.State && HardStateCodec.Decode(reader.Data).Term == 2)
                {
                    file.Write(reader.FrameOffset + FrameHeader.Bytes + 1, [(byte)RecordType.Metadata]);
                }
            }
        }

        using var remains = new Remains(_disk, Directory);

        Assert.Null(remains.FindIntactTail(LogBytes));
    }

    private void Fill(DataDirectoryOptions options)
    {
        using var directory = Create(_disk, options);
        for (var index = 1UL; index <= Entries; index++)
        {
            directory.Wal.Save(State(term: 1, commit: index), [Entry(term: 1, index, EntryBytes)]);
            if (index % EntriesPerSnapshot == 0 && index < Entries)
            {
                directory.MarkSnapshot(new EntryId(Term: 1, index));
            }
        }
    }

    private void Zero(string path, long offset)
    {
        using var file = _disk.Open(path, FileOpenMode.Edit);
        file.Write(offset, new byte[4096]);
    }
}
