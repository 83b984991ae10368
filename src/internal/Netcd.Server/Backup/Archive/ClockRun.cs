using System.Collections.Immutable;

namespace Netcd.Server.Backup.Archive;

/// <summary>Consecutive writes that were timed by one clock: that of one process, between two steps.</summary>
/// <param name="Clock">A random number for that clock.</param>
/// <param name="FirstIndex">The first write.</param>
/// <param name="LastIndex">The last write.</param>
/// <param name="StartMs">The first write was made by this time.</param>
/// <param name="EndMs">The last write was not made before this time.</param>
internal readonly record struct ClockRun(uint Clock, ulong FirstIndex, ulong LastIndex, long StartMs, long EndMs)
{
    /// <summary>Clocks that differ by no more agree, and a time that is known as closely is exact.</summary>
    public const long ToleranceMs = 2000;

    private const int RunsMax = 16;

    /// <summary>Adds a write to the runs of a chain. Beyond a limit, the oldest neighbors that nothing contradicts become one.</summary>
    public static ImmutableArray<ClockRun> Add(ImmutableArray<ClockRun> runs, ArchivedEntry added)
    {
        var index = added.Entry.Index;
        if (runs is [.., var last] && last.Clock == added.Clock)
        {
            return runs.SetItem(
                runs.Length - 1, last with { LastIndex = Math.Max(last.LastIndex, index), EndMs = Math.Max(last.EndMs, added.EarliestMs) });
        }

        runs = runs.Add(new ClockRun(added.Clock, index, index, added.Point.TimeMs, added.EarliestMs));
        if (runs.Length <= RunsMax)
        {
            return runs;
        }

        for (var i = 0; i + 2 < runs.Length; i++)
        {
            if (AgreesWithNext(i - 1) && AgreesWithNext(i) && AgreesWithNext(i + 1))
            {
                var merged = runs[i] with { LastIndex = runs[i + 1].LastIndex, EndMs = Math.Max(runs[i].EndMs, runs[i + 1].EndMs) };
                return runs.SetItem(i, merged).RemoveAt(i + 1);
            }
        }

        return runs.RemoveAt(0);

        bool AgreesWithNext(int at) => at < 0 || !runs[at].Contradicts(runs[at + 1]);
    }

    public static ClockRun Read(BinaryReader input) =>
        new(input.ReadUInt32(), input.ReadUInt64(), input.ReadUInt64(), input.ReadInt64(), input.ReadInt64());

    /// <summary>Whether one of the two clocks is wrong: later writes have earlier times.</summary>
    public bool Contradicts(ClockRun other) => (LastIndex < other.FirstIndex && EndMs > other.StartMs + ToleranceMs)
        || (other.LastIndex < FirstIndex && other.EndMs > StartMs + ToleranceMs);

    public void Write(BinaryWriter output)
    {
        output.Write(Clock);
        output.Write(FirstIndex);
        output.Write(LastIndex);
        output.Write(StartMs);
        output.Write(EndMs);
    }
}
