using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Server.Backup.Keeping;
using Netcd.Server.Backup.Reading;

namespace Netcd.Ctl.Tools.Archive;

/// <summary><c>archive delete</c>: deletes a kept point or an old timeline, after a confirmation.</summary>
internal static class DeleteCommand
{
    public static Command Command { get; } = new("delete", "delete the point --kept, or the old timeline --history")
    {
        Arguments = " ",
        IsEtcdctlCommand = false,
        Flags = [.. ArchiveFlags.Source, ArchiveFlags.Kept, new(FlagKind.Switch, "yes", "do not ask")],
        Activity = "deleting",
        Run = RunAsync,
    };

    private static Task<int> RunAsync(Invocation call)
    {
        ArchiveFlags.RefuseDeleted(call);

        // An empty --kept, as from an unset variable, must not turn into the deletion of a timeline.
        var kept = ArchiveFlags.KeptOf(call);
        return (kept is not null) == call.Flags.IsGiven("history")
            ? throw CommandException.Usage("give either --kept or --history")
            : ArchiveSession.RunAsync(
                call, session => Task.FromResult(kept is null ? DeleteTimeline(call, session) : DeleteKept(call, session, kept)));
    }

    private static int DeleteKept(Invocation call, ArchiveSession session, string name)
    {
        var points = new KeptPoints(session.Store);
        Confirm(
            call,
            KeptPointState.ReadAll(session) is [var point, ..] ? $"the kept point {point}"
            : points.ListObjects(name).Count > 0 ? $"the incomplete kept point {name}"
            : throw TimelineList.NoKeptPoint(name));
        points.Delete(name);
        ResultPrinter.Print(call, $"Deleted the kept point {name}.", json => json.WriteString("kept", name));
        return ExitCode.Success;
    }

    private static int DeleteTimeline(Invocation call, ArchiveSession session)
    {
        var id = call.Flags.Text("history").ToLowerInvariant();
        var age = Durations.Describe(call.Clock.GetUtcNow() - OldTimeline.Find(session.Store, id).LastWritten);
        Confirm(call, $"history {id}, which was last written {age} ago, except for its kept points");
        OldTimeline.Find(session.Store, id).Delete(); // Its cluster may have started while the question was open.
        ResultPrinter.Print(call, $"Deleted history {id}.", json => json.WriteString("history", id));
        return ExitCode.Success;
    }

    private static void Confirm(Invocation call, string what)
    {
        var console = call.Console;
        if (call.Flags.Switch("yes"))
        {
            return;
        }

        if (!console.IsErrorTerminal || !console.IsInputTerminal)
        {
            throw CommandException.Usage($"this would delete {what}. If that is meant, add --yes");
        }

        console.Confirm($"This will delete {what}.");
    }
}
