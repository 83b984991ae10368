using System.Text.Json;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>The commands for a continuous backup, besides <c>restore</c>.</summary>
internal static class ArchiveCommands
{
    public static Command GroupWith(Command changes) => new("archive", "inspect a continuous backup, or list past changes of keys")
    {
        IsEtcdctlCommand = false,
        Subcommands =
        [
            new("status", "say whether the backup is current and verified, also by the exit code")
            {
                Arguments = " ",
                IsEtcdctlCommand = false,
                Flags = ArchiveFlags.Source,
                Activity = "reading the backup",
                Run = StatusCommand.RunAsync,
            },
            new("list", "list the points in time that can be restored")
            {
                Arguments = " ",
                IsEtcdctlCommand = false,
                Flags = ArchiveFlags.Source,
                Activity = "listing the backup",
                Run = static call => ArchiveSession.RunAsync(call, session => Task.FromResult(List(call, session))),
            },
            new("verify", "restore everything to a temporary file, and compare it with the cluster's hashes")
            {
                Arguments = " ",
                IsEtcdctlCommand = false,
                Flags = [.. ArchiveFlags.Source, ArchiveFlags.Kept],
                Activity = "verifying",
                Run = ArchiveVerifyCommand.RunAsync,
            },
            changes,
            KeepCommand.Command,
            DeleteCommand.Command,
            new("dismiss", "stop warning that the cluster lacks the writes of the timeline --history; deletes nothing")
            {
                Arguments = " ",
                IsEtcdctlCommand = false,
                Flags = ArchiveFlags.Source,
                Run = static call => ArchiveSession.RunAsync(call, session => Task.FromResult(Dismiss(call, session))),
            },
        ],
    };

    public static void WritePoint(Utf8JsonWriter json, ArchivePoint point)
    {
        json.WriteString("time", point.TimeText);
        json.WriteNumber("revision", point.Revision);
        json.WriteNumber("v2Index", point.V2Index);
    }

    public static void WritePeriod(Utf8JsonWriter json, ArchivePoint from, ArchivePoint to)
    {
        foreach (var (name, point) in new[] { ("from", from), ("to", to) })
        {
            json.WriteStartObject(name);
            WritePoint(json, point);
            json.WriteEndObject();
        }
    }

    /// <summary>A timeline that cannot be used does not hide the others.</summary>
    public static int ForEachHistory(
        Invocation call, ArchiveSession session, Action<IReadOnlyList<ArchiveSpan>, Action<string>> run, bool records)
    {
        var exitCode = ExitCode.Success;
        var firstFault = "";
        foreach (var timeline in session.Timelines)
        {
            var startedAt = call.Clock.GetTimestamp();
            firstFault = "";
            try
            {
                if (session.Store.ListClearBases(timeline) is [_, ..] clear)
                {
                    var names = string.Join(" or ", clear.Select(static name => name.Chain).Distinct());
                    call.Console.Errors.WriteLine(
                        $"Warning: history {timeline.Key} has a part that is not encrypted: the objects with {names} in their names. "
                            + "Without --backup-key-file, this command shows it.");
                }

                Action<string> report = fault => Report(timeline.Key, fault);
                run(ArchiveSpan.Read(session.Store, timeline, report), report);
            }
            catch (Exception problem) when (IsDamage(problem))
            {
                Report(timeline.Key, problem.Message);
            }

            if (records)
            {
                var duration = call.Clock.GetElapsedTime(startedAt);
                session.Record(timeline, new Verification(IsByAgent: false, call.Clock.GetUtcNow(), duration, firstFault));
            }
        }

        return exitCode;

        void Report(string timeline, string fault)
        {
            call.Console.Errors.WriteLine($"Error:  history {timeline}: {fault}");
            exitCode = ExitCode.ClusterNotHealthy;
            firstFault = firstFault is "" ? fault : firstFault;
        }
    }

    /// <summary>Whether the stored objects are at fault, and not the object store or the local disk.</summary>
    public static bool IsDamage(Exception problem) =>
        problem is ArchiveException || (problem is not IOException && DataCopy.IsDataError(problem));

    public static void Print(Invocation call, IntactPeriod period, bool isAfterGap, string result)
    {
        var chain = period.Span.Chain;
        var line = $"history {chain.TimelineId} of cluster {chain.Cluster:x}{(isAfterGap ? ", after a gap" : "")}: "
            + $"from {period.First} to {period.Last}; {result}";
        ResultPrinter.Print(call, line, json =>
        {
            json.WriteString("history", chain.TimelineId);
            json.WriteString("cluster", $"{chain.Cluster:x}");
            json.WriteBoolean("isAfterGap", isAfterGap);
            json.WriteNumber("bases", period.Bases);
            WritePeriod(json, period.First, period.Last);
        });
    }

    /// <summary>Kept points outlive their timeline.</summary>
    private static int List(Invocation call, ArchiveSession session)
    {
        var kept = KeptPointState.ReadAll(session);
        var hasOnlyKept = kept is [var first, ..] && (session.NamesTimeline
            ? !session.AllTimelines.Any(timeline => timeline.Key == first.Name.Chain.TimelineId)
            : session.AllTimelines.Count == 0);
        var exitCode = hasOnlyKept ? ExitCode.Success : ForEachHistory(call, session, ListPeriods, records: false);
        foreach (var point in kept)
        {
            ResultPrinter.Print(call, $"kept point {point}", point.Write);
        }

        return kept.Any(static point => point.IsDamaged) ? ExitCode.ClusterNotHealthy : exitCode;

        void ListPeriods(IReadOnlyList<ArchiveSpan> timeline, Action<string> report)
        {
            var integrity = TimelineIntegrity.Read(session.Store, timeline, CancellationToken.None);
            foreach (var (position, period) in integrity.Periods.Index())
            {
                Print(call, period, isAfterGap: position > 0, Pluralizer.Of(period.Bases, "base", "bases"));
            }

            integrity.Losses.ToList().ForEach(report);
        }
    }

    private static int Dismiss(Invocation call, ArchiveSession session)
    {
        var timeline = call.Flags.Text("history").Length > 0
            ? session.Timelines[0].Key
            : throw CommandException.Usage("--history is missing: it names the timeline whose writes nobody needs");
        var left = new LeftTimelines(session.Store);
        left.Dismiss(timeline);
        ResultPrinter.Print(
            call, $"Dismissed history {timeline}. It can still be restored.", json => json.WriteString("history", timeline));
        if (!left.ListDismissed().Contains(timeline))
        {
            call.Console.Errors.WriteLine(
                $"Note: history {timeline} may still be written. A restore skips it only if it now stays silent for "
                    + $"{Heartbeat.SilenceMax.TotalSeconds} s.");
        }

        return ExitCode.Success;
    }
}
