using System.Collections.Immutable;
using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Tests.Backup;

public sealed class TimelineClocksTests
{
    private const long Minute = 60_000;
    private const long Now = 10_000;

    /// <summary>The first and last minute of each run, and the positions of the doubted ones.</summary>
    public static TheoryData<long[], int[]> Runs => new()
    {
        { [0, 10, 10, 20, 500, 510], [] },            // Restarts and idle time.
        { [0, 10, 20_000, 20_001, 12, 20], [1] },     // Ahead of the reader.
        { [1000, 2000, 0, 1, 2002, 2003], [1] },      // Behind, after a clock that has run for long.
        { [0, 1, 62, 63, 4, 1000], [1] },             // Ahead, before such a clock.
        { [100, 101, 41, 42, 103, 104], [0, 1] },     // Either may be wrong.
    };

    [Theory, MemberData(nameof(Runs))]
    public void A_clock_is_doubted_if_the_reader_or_another_contradicts_it(long[] minutes, int[] doubted)
    {
        var runs = minutes.Chunk(2)
            .Select(static (run, at) => new ClockRun((uint)at, (ulong)at, (ulong)at, run[0] * Minute, run[1] * Minute));

        var clocks = new TimelineClocks([.. runs], Now * Minute);

        Assert.Equal(doubted, Enumerable.Range(0, minutes.Length / 2).Where(at => clocks.Doubts((ulong)at)));
    }

    [Fact]
    public void A_wrong_clock_is_remembered_through_many_restarts()
    {
        ImmutableArray<ClockRun> runs = [];
        for (var index = 1UL; index <= 100; index++)
        {
            runs = ClockRun.Add(runs, WriteAt(index, index == 3 ? 2 * Now : (long)index));
        }

        var corrected = new TimelineClocks(runs, Now * Minute).Correct(WriteAt(3, 2 * Now));

        Assert.Equal((16, 2 * Minute, 4 * Minute), (runs.Length, corrected.EarliestMs, corrected.Point.TimeMs));
    }

    private static ArchivedEntry WriteAt(ulong index, long minute) => new(
        new Entry { Type = EntryType.Normal, Id = new EntryId(Term: 1, index), Data = default },
        new ArchivePoint { Id = new EntryId(Term: 1, index), TimeMs = minute * Minute }, ApplyRules.None)
    {
        Clock = (uint)index,
    };
}
