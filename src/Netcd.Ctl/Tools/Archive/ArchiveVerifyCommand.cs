using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Archive;

/// <summary><c>archive verify</c>: restores each timeline and one kept point, and records the results in the backup.</summary>
internal sealed class ArchiveVerifyCommand(Invocation call, ArchiveSession session)
{
    private BaseReadings Readings => field ??= new BaseReadings(session.Store);

    public static Task<int> RunAsync(Invocation call) =>
        ArchiveSession.RunAsync(call, session => Task.FromResult(new ArchiveVerifyCommand(call, session).Run()));

    private int Run()
    {
        if (ArchiveFlags.KeptOf(call) is not null)
        {
            return VerifyKept(() => session.OpenReader(ownTimeline: null, ArchiveSession.ScratchFolder).Coverage.Spans[0]);
        }

        var exitCode = ArchiveCommands.ForEachHistory(call, session, VerifyTimeline, records: true);
        return Readings.ChooseKept(session.KeptPoints, forRestore: true) is { } next
            ? Math.Max(exitCode, VerifyKept(() => ArchiveSpan.ReadKept(session.Store, next)))
            : exitCode;
    }

    /// <summary>Old damage hides no later chain, and costs a new base only if the newest fails too.</summary>
    private void VerifyTimeline(IReadOnlyList<ArchiveSpan> timeline, Action<string> report)
    {
        foreach (var (position, listed) in timeline.Index())
        {
            var span = listed;
            var (writes, fault) = Verify(span);
            while (fault is not null && span.Bases.Intersect(session.Store.ListBases()).ToList() is var left
                && left.Count < span.Bases.Count)
            {
                // The retention has deleted bases meanwhile.
                span = ArchiveSpan.TryRead(session.Store, left) is [var rest] ? rest : span with { Bases = [] };
                (writes, fault) = Verify(span);
            }

            if (fault is not null)
            {
                report(fault);
                var newest = span.Bases[^1];
                Record(newest, span.Bases.Count == 1 ? fault : Verify(span with { Bases = [newest] }).Fault);
            }
            else if (span.Bases.Count > 0)
            {
                // The damage of an earlier span may only mean that this reader lacks the key of the next.
                var newest = session.AllTimelines.Single(one => one.Key == span.Chain.TimelineId).Last();
                span.Bases.ToList().ForEach(name => Record(name, name == newest ? span.Damage : null));
                var restored = $"{Pluralizer.Of(span.Bases.Count, "base", "bases")} and {Pluralizer.Of(writes, "write", "writes")}";
                ArchiveCommands.Print(
                    call, new IntactPeriod(span, span.First, span.Last, span.Bases.Count), isAfterGap: position > 0,
                    $"{restored} restore as recorded");
            }
        }
    }

    private int VerifyKept(Func<ArchiveSpan> read)
    {
        try
        {
            var span = read();
            var fault = Verify(span).Fault;
            Record(span.Bases[0], fault);
            var point = fault is null ? new KeptPointState(span.Bases[0], span, Fault: null) : throw new ArchiveException(fault);
            ResultPrinter.Print(call, $"kept point {point}; it restores as recorded", point.Write);
            return ExitCode.Success;
        }
        catch (ArchiveException fault)
        {
            call.Console.Errors.WriteLine($"Error:  {fault.Message}");
            return ExitCode.ClusterNotHealthy;
        }
    }

    private (long Writes, string? Fault) Verify(ArchiveSpan span)
    {
        try
        {
            var writes = session.Verify(span);
            foreach (var damage in span.Bases.Select(name => ArchiveReplay.FindIndexDamage(session.Store, name)).OfType<string>())
            {
                call.Console.Errors.WriteLine($"Warning: {damage} No restore needs it, but get and diff may be slow until the next base.");
            }

            return (writes, null);
        }
        catch (Exception problem) when (ArchiveCommands.IsDamage(problem))
        {
            return (0, problem.Message);
        }
    }

    /// <summary>A good result of a chain's base is stored only to end an earlier fault. A kept point's passes the turn on.</summary>
    private void Record(BaseName name, string? fault)
    {
        try
        {
            if (!call.Flags.Switch("include-deleted") && (name.KeptAs ?? fault ?? Readings.FindFault(name)) is not null)
            {
                Readings.AddRestore(name, fault);
            }
        }
        catch (IOException failure)
        {
            call.Console.Errors.WriteLine($"Warning: \"archive status\" will not show this result: {failure.Message}");
        }
    }
}
