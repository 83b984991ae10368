namespace Netcd.Server.Backup.Archive;

/// <summary>Decides which clocks of a timeline to believe. A write by any other lies somewhere between its trusted neighbors.</summary>
internal sealed class TimelineClocks
{
    private const long FutureToleranceMs = 60_000;

    /// <summary>A clock outweighs another if it has timed writes for that long, and ten times as long as the other.</summary>
    private const long WeightyMs = 3_600_000;

    private const long WeightFactor = 10;

    /// <summary>The runs that are not believed, each with the times that its writes lie between.</summary>
    private readonly List<(ClockRun Run, long EarliestMs, long LatestMs)> _doubted = [];

    /// <param name="runs">The runs of all chains.</param>
    /// <param name="nowMs">The reader's time.</param>
    public TimelineClocks(IReadOnlyList<ClockRun> runs, long nowMs)
    {
        var past = runs.Where(run => run.EndMs <= nowMs + FutureToleranceMs).ToList();
        var standing = past.Where(run => !past.Any(other => other.Contradicts(run) && Outweighs(other, run))).ToList();
        var trusted = standing.Where(run => !standing.Any(other => other.Contradicts(run))).ToList();
        foreach (var run in runs.Except(trusted))
        {
            var before = trusted.Where(other => other.LastIndex < run.FirstIndex).Select(static other => other.EndMs);
            var after = trusted.Where(other => other.FirstIndex > run.LastIndex).Select(static other => other.StartMs);
            _doubted.Add((run, before.DefaultIfEmpty().Max(), after.DefaultIfEmpty(nowMs).Min()));
        }
    }

    /// <summary>Returns a point with the time by which its write was certainly made.</summary>
    public ArchivePoint Correct(ArchivePoint point) =>
        FindDoubt(point.Id.Index) is { } doubt ? point with { TimeMs = doubt.LatestMs } : point;

    public ArchivedEntry Correct(ArchivedEntry entry) => FindDoubt(entry.Entry.Index) is { } doubt
        ? entry with { Point = entry.Point with { TimeMs = doubt.LatestMs }, EarliestMs = doubt.EarliestMs }
        : entry;

    /// <summary>Whether a write was timed by a clock that is not believed.</summary>
    public bool Doubts(ulong index) => FindDoubt(index) is not null;

    /// <summary>The same for any write from one index to another.</summary>
    public bool DoubtsAny(ulong first, ulong last) => _doubted.Exists(one => one.Run.FirstIndex <= last && first <= one.Run.LastIndex);

    private static bool Outweighs(ClockRun run, ClockRun other) =>
        run.EndMs - run.StartMs >= Math.Max(WeightyMs, WeightFactor * (other.EndMs - other.StartMs));

    private (long EarliestMs, long LatestMs)? FindDoubt(ulong index)
    {
        foreach (var (run, earliestMs, latestMs) in _doubted)
        {
            if (run.FirstIndex <= index && index <= run.LastIndex)
            {
                return (earliestMs, latestMs);
            }
        }

        return null;
    }
}
