using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tools.Archive;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Raft;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>The part of <c>restore</c> that reads a continuous backup.</summary>
internal static class ArchiveRestore
{
    /// <summary>Rebuilds the point in time that the flags name, and passes it on with the amount by which to raise its revision.</summary>
    /// <param name="call">The command.</param>
    /// <param name="output">Where the result is going.</param>
    /// <param name="write">Writes the result. It also gets what that inherits, and the clusters that have written there.</param>
    public static Task RunAsync(Invocation call, ScratchPlace output, Action<ArchiveReplay, ulong, ParentTimeline, ClusterId[]> write)
    {
        var pointInTime = ArchiveFlags.PointInTimeOf(call);
        return ArchiveSession.RunAsync(call, session =>
        {
            using var state = session.OpenReader(ownTimeline: null, output).Open(pointInTime, cluster: null);
            var (point, timeline) = (state.Point, state.Coverage.TimelineId);
            var (bump, parent, restoredFrom) = state.PlanRestore(
                call.Flags.Unsigned("bump-revision") is > 0 and var given ? Math.Min(given, long.MaxValue) : RestoreBump.Margin);

            // A recovery names a point only because the backup is damaged after it.
            write(state.Replay, bump, call.Flags.Switch("recovery") ? parent with { IsDismissed = false } : parent, restoredFrom);
            var end = state.IsLatest ? state.Coverage.End : (ArchivePoint?)null;
            var age = end is { Time: var time } ? $" It was current {Durations.Describe(call.Clock.GetUtcNow() - time)} ago." : "";
            ResultPrinter.Print(call, $"Restored {point} of history {timeline}.{age}", json =>
            {
                json.WriteString("history", timeline);
                ArchiveCommands.WritePoint(json, point);
                if (end is { TimeText: var text })
                {
                    json.WriteString("currentAt", text);
                }
            });
            return Task.FromResult(ExitCode.Success);
        });
    }

    /// <summary>Restores to a file like that of <c>snapshot save</c>.</summary>
    public static async Task<int> ToFileAsync(Invocation call, string path)
    {
        if (Path.Exists(path))
        {
            throw CommandException.Usage($"{path} exists. Nothing was changed. Move it away, or choose another --output-file");
        }

        await RunAsync(call, path, (replay, bump, parent, _) => ReplayedKeyPasses.Count(replay.FreezeV3(), call.Console).UseRaised(
            bump, path,
            v3 => new DataCopy(SavedSnapshot.LogFor(members: 1), initialMembers: [], Dialect.Etcd34, v3, v2Bump: 0) { Parent = parent }
                .WriteSnapshot(path)));
        if (!call.WantsJson)
        {
            call.Console.Output.WriteLine(
                $"{path} is for \"snapshot restore\". Its revision is raised already. It has no keys of the v2 API.");
        }

        return ExitCode.Success;
    }
}
