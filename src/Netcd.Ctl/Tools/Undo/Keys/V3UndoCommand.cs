using System.Text;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Undo.Kubernetes;
using Netcd.Ctl.Tools.Undo.Kubernetes.Objects;
using Netcd.Ctl.Tools.Undo.Sources;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Undo.Keys;

/// <summary>The undo of a v3 prefix or key. It reads all of the source, and makes every check, before the first write.</summary>
internal sealed class V3UndoCommand(Invocation call, NetcdV3Client client, UndoSource source, byte[] prefix)
{
    private readonly UndoReport _report = new(call);
    private readonly bool _isExact = call.Flags.Switch("exact");

    private string Name => ArgumentBytes.Decode(prefix);

    public async Task<int> RunAsync(PointInTime pointInTime, NetcdClientOptions options)
    {
        var undo = new V3Undo(client, prefix, _isExact, _report, call.Clock)
        {
            AllowsConflicts = call.Flags.Switch("allow-conflicts"),
            Progress = call.Console.Progress,
        };
        var revision = await undo.ReadStartAsync();
        await source.OpenAsync(_report);
        await source.MoveToAsync(pointInTime, revision);
        await UndoChecks.RequireOwnAsync(call, source, client, prefix, _report);
        if (pointInTime == new PointInTime())
        {
            _report.Note("Note: this takes the end of the snapshot, so what was deleted before it was saved does not come back. For that, "
                + "give --revision; \"netcdctl archive changes\" helps to find it.");
        }

        var wanted = await source.ReadAsync(KeySelection.Of(undo.Range));
        if (undo.StartKeys.Count == 0 && !wanted.Any())
        {
            _report.NoteNeverExisted(source.Name, Name, source.Point);
        }

        var registry = await Registry.FindAsync(client, source, Name);
        if (_isExact && registry?.Keys.Decode(prefix) is { } newer && undo.StartKeys.Count > 0 && !wanted.Any())
        {
            RefuseDeletion(newer);
        }

        var exact = _isExact && registry?.Keys.Decode(prefix) is { } key && wanted.FirstOrDefault() is { } pair
            ? new ExactUndo(UndoContext.Of(call, registry, source), new StoredObject(key, pair), _report)
            : null;
        wanted = exact is null ? wanted : [await exact.CheckAsync()];

        using var user = new NetcdClient(options);
        await UndoChecks.RequireRoomAsync(
            call, user, Encoding.UTF8.GetString(prefix), _report, room => _report.RehearseAsync(room.Add, UndoAsync));
        var marker = Encoding.ASCII.GetBytes($"/{Registry.Marker}");
        var isRewind = !_isExact
            && (registry is not null || undo.StartKeys.Concat(wanted.Select(static old => old.Key)).Any(one => one.Span.EndsWith(marker)));
        if (isRewind)
        {
            await ConfirmRewindAsync(UndoAsync);
        }

        if (exact is { CancelsDeletion: true })
        {
            await undo.ReadStartAsync(); // Its controller has reported progress meanwhile, which is no reason to let it go on.
        }

        await (exact is null || _report.IsDryRun ? UndoAsync() : exact.WriteAsync(UndoAsync));
        var isRestartDue = !_report.IsDryRun && _report.Changes > 0
            && (isRewind || exact is { RestoresUid: true } or { CancelsDeletion: true });
        return _report.Finish(source.Point, isRestartDue ? UndoSteps.Restart : null);

        Task UndoAsync() => undo.RunAsync(source, wanted, call.Console.IsErrorTerminal ? CountWanted() : null);

        long? CountWanted() => wanted.TryGetNonEnumeratedCount(out var count) ? count : source.Count(undo.Range);
    }

    /// <summary>The revision of a deletion, in place of the one before it, must not cost the object that has the name now.</summary>
    private void RefuseDeletion(ObjectKey key)
    {
        if (!call.Flags.Switch("allow-conflicts"))
        {
            _report.Refuse(
                ExitCode.ServerError,
                $"{source.Name} has no {SingleLine.Escape(key.KindAndName)} at {source.Point}, so undo would delete it, past its "
                    + "finalizers. Check the point in time. If that is meant, add --allow-conflicts.");
        }
    }

    /// <summary>A forgotten <c>--namespace</c> must not cost all newer objects of the cluster.</summary>
    private async Task ConfirmRewindAsync(Func<Task> undo)
    {
        _report.Note($"Warning: {SingleLine.Escape(Name)} has Kubernetes objects. Without --namespace, undo rewinds all of them, "
            + "unchecked, and deletes newer ones past their finalizers. To bring back only deleted objects, add --namespace.");
        var console = call.Console;
        if (_report.IsDryRun || call.Flags.Switch("yes") || !console.IsErrorTerminal || !console.IsInputTerminal)
        {
            return;
        }

        var counts = new Dictionary<string, long> { ["create"] = 0, ["overwrite"] = 0, ["delete"] = 0 };
        await _report.RehearseAsync(
            (_, present, wanted) => counts[present is null ? "create" : wanted is null ? "delete" : "overwrite"]++, undo);
        if (counts.Values.Sum() == 0)
        {
            return;
        }

        var summary = string.Join(", ", counts.Select(static one => $"{one.Key} {Pluralizer.Keys(one.Value)}"));
        console.Errors.Write($"This will {summary}. Go on? [y/N] ");
        console.Errors.Flush();
        if (console.ReadInputLine().Trim().ToUpperInvariant() is not ("Y" or "YES"))
        {
            throw new CommandException(ExitCode.BadArguments, "Nothing was changed.");
        }
    }
}
