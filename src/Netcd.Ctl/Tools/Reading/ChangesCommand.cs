using Netcd.Client.V3.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Past;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>The <c>archive changes</c> command.</summary>
internal static class ChangesCommand
{
    public static Command Command { get; } =
        new("changes", "list the changes of the keys with a prefix; a continuous backup adds their times and users")
        {
            Arguments = "<prefix>",
            Description = "Kubernetes objects need no prefix. \"via\" names the field manager of a change, and \"by\" the etcd user. "
                + "It fails if the period goes beyond the end of a stopped backup, or if it finds nothing and the backup lacks a part of "
                + "the period, or the objects. With --since, an empty answer waits until the backup has the present.",
            IsEtcdctlCommand = false,
            Flags =
            [
                .. ArchiveFlags.Source, .. PastFlags.OfSnapshot, ApiChoice.Flag, .. PastFlags.Objects, RoutineChanges.ShowAll,
                .. PastFlags.Extent,
                new(FlagKind.Switch, "diff", "show each change as a diff"),
                .. PastFlags.Secrets,
                new(FlagKind.Text, "since", $"the start, such as {TimeArgument.Forms}") { AlsoCalled = "at" },
                ArchiveFlags.Kept with { Usage = "start after the kept point with this `name`" },
                new(FlagKind.Text, "until", "the end, in the same form") { AlsoCalled = "to-at" },
            ],
            Activity = "searching for changes",
            Run = RunAsync,
        };

    private static async Task<int> RunAsync(Invocation call)
    {
        var request = PastRequest.Parse(call);
        var kept = ArchiveFlags.KeptOf(call) is null ? (ArchivePoint?)null : await LeaveKeptPointAsync(call);
        request = kept is { } start ? request with { Period = (start.Time, request.Period.Until) } : request;
        var key = ArgumentBytes.Encode(KeyRequest.ArgumentOf(call));
        var asked = new KeyRequest(call, call.Flags.Switch("exact") ? V3KeyRange.Of(key) : V3KeyRange.Prefix(key));
        using var cluster = request.NamesCopy ? null : V3Clients.Open(call);
        return await request.UseSourceAsync(cluster, asked.Readable, async source =>
        {
            await source.OpenAsync(call.Console.Note);
            var atEnd = new Lazy<Task>(() => source.MoveToAsync(new PointInTime(), cluster: null));
            var keys = await asked.ResolveAsync(AtEndAsync(), withEphemeral: true);
            var needsValues = keys.Objects is not null || call.Flags.Switch("diff");
            var list = new ChangeList(call, keys);
            IReadOnlyList<string> lacks;
            try
            {
                lacks = await source.ListChangesAsync(
                    request, needsValues ? keys.Selection : keys.Selection.WithoutValues(),
                    change => !(change.After.Archived?.Id.Index <= kept?.Id.Index) && list.Add(change));
            }
            finally
            {
                list.Finish();
            }

            if (list.IsEmpty && keys.Objects is not null)
            {
                await RequireObjectsAsync(source, keys, until: request.Period.Until);
            }

            foreach (var line in list.IsEmpty ? [$"No such {(request.Api is { } api ? $"v{(int)api} " : "")}key has changed."] : lacks)
            {
                call.Console.Note(line);
            }

            return ExitCode.Success;

            async IAsyncEnumerable<PastSource> AtEndAsync()
            {
                await atEnd.Value;
                yield return source;
            }
        });
    }

    /// <summary>A kept point has only one state, so the flags then name the timeline that has the changes after it.</summary>
    private static async Task<ArchivePoint> LeaveKeptPointAsync(Invocation call)
    {
        var point = call.Flags.Has("since") ? throw CommandException.Usage("give only one of --kept and --since") : default(ArchivePoint);
        await ArchiveSession.RunAsync(call, session =>
        {
            var coverage = session.OpenReader(ownTimeline: null, ArchiveSession.ScratchFolder).Coverage;
            point = coverage.End;
            call.Flags.Unset(ArchiveFlags.Kept.Name);
            call.Flags.Set(call.Flags.Find("history")!, "history", coverage.TimelineId);
            return Task.FromResult(ExitCode.Success);
        });
        return point;
    }

    /// <summary>A mistyped name must not pass for an object without a change. Such an object exists at the end of the period.</summary>
    private static async Task RequireObjectsAsync(PastSource source, PastKeys keys, DateTimeOffset? until)
    {
        await source.MoveToAsync(new PointInTime { Time = until }, cluster: null);
        if (keys.FindAbsent((await keys.ReadAsync(source, needsValues: false)).Select(static pair => pair.Key)) is { } absent)
        {
            throw CommandException.Usage($"there is no {absent} in that period. {keys.NameAdvice}");
        }
    }
}
