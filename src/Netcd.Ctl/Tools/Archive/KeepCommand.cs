using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Keeping;

namespace Netcd.Ctl.Tools.Archive;

/// <summary><c>archive keep</c>: restores a point in time, and stores the result under a name. It needs no cluster.</summary>
internal static class KeepCommand
{
    public static Command Command { get; } = new("keep", "keep the latest point in time, or an earlier one, until it is deleted")
    {
        Arguments = "<name>",
        IsEtcdctlCommand = false,
        Flags = [.. ArchiveFlags.Source, .. ArchiveFlags.PointInTime],
        Activity = "keeping a point",
        Run = RunAsync,
    };

    private static Task<int> RunAsync(Invocation call)
    {
        var (name, pointInTime) = (call.Argument(index: 0, "a name is required"), ArchiveFlags.PointInTimeOf(call));
        ArchiveFlags.RefuseDeleted(call);
        return !KeptPoints.IsValidName(name)
            ? throw CommandException.Usage($"the name of a kept point has {KeptPoints.NameRule}")
            : ArchiveSession.RunAsync(call, session => Task.FromResult(Keep(call, session, name, pointInTime)));
    }

    private static int Keep(Invocation call, ArchiveSession session, string name, PointInTime pointInTime)
    {
        var points = new KeptPoints(session.Store);
        if (points.ListObjects(name).Count > 0)
        {
            throw CommandException.Usage(
                $"the backup has a kept point {name}, or the start of one. Choose another name, or run "
                    + $"\"netcdctl archive delete --kept {name}\" first");
        }

        // Who keeps a point before an upgrade relies on its being today's.
        var reader = session.OpenReader(ownTimeline: null, ArchiveSession.ScratchFolder);
        if (!pointInTime.IsChosen && reader.Coverage is { IsCurrent: false, End: var end })
        {
            throw CommandException.Usage(
                $"the backup is not current: it is complete only until {end}. To keep that moment, give --at {end.TimeText}");
        }

        using var state = reader.Open(pointInTime, cluster: null);
        var kept = KeptPointState.Read(session.Store, points.Add(name, state.Span, state.Replay));
        if (kept.Fault is { } fault)
        {
            throw fault;
        }

        ResultPrinter.Print(call, $"Kept {kept}.", kept.Write);
        return ExitCode.Success;
    }
}
