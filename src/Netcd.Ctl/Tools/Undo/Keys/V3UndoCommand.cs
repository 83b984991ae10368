using System.Text;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Ctl.Tools.Undo.Kubernetes;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Undo.Keys;

/// <summary>The undo of a v3 prefix or key. It reads all of the source, and makes every check, before the first write.</summary>
internal sealed class V3UndoCommand(Invocation call, NetcdV3Client client, PastSource source, byte[] prefix, UndoReport report)
{
    private readonly bool _isExact = call.Flags.Switch("exact");
    private readonly bool _guardsNeighbours = char.IsLetterOrDigit(ArgumentBytes.Decode(prefix)[^1]) && !call.Flags.Switch("yes");

    private string Name => ArgumentBytes.Decode(prefix);

    private V3Undo Undo => field ??= new(client, prefix, _isExact, report, call.Clock)
    {
        AllowsConflicts = call.Flags.Switch("allow-conflicts"),
        Progress = call.Console.Progress,
    };

    /// <inheritdoc cref="V3Undo.ReadStartAsync"/>
    public Task<long> ReadStartAsync() => Undo.ReadStartAsync();

    /// <summary>Call it when the source is at the point in time.</summary>
    public async Task<int> RunAsync(PointInTime pointInTime, NetcdClientOptions options)
    {
        var undo = Undo;
        await UndoOrigin.RequireOwnAsync(call, source, client, prefix, report);
        if (pointInTime == new PointInTime() && source is SnapshotSource)
        {
            report.Note("Note: this takes the end of the snapshot, so what was deleted before it was saved does not come back. For that, "
                + "give --revision; \"netcdctl archive changes\" helps to find it.");
        }

        var wanted = await source.ReadAsync(KeySelection.Of(undo.Range));
        if (undo.StartKeys.Count == 0 && !wanted.Any())
        {
            throw UndoReport.NeverExisted(source, Name);
        }

        var registry = await Registry.FindAsync(client, source, Name);
        if (_isExact && registry?.Keys.Decode(prefix) is { } newer && undo.StartKeys.Count > 0 && !wanted.Any())
        {
            RefuseDeletion(newer);
        }

        var exact = _isExact && registry?.Keys.Decode(prefix) is { } key && wanted.FirstOrDefault() is { } pair
            ? new ExactUndo(UndoContext.Of(call, registry, source), new StoredObject(key, pair), report)
            : null;
        wanted = exact is null ? wanted : [await exact.CheckAsync()];

        var keys = undo.StartKeys.Concat(wanted.Select(static old => old.Key));
        var registries = registry is not null ? [registry] : _isExact ? [] : Registry.ListAmong(client, keys);
        var live = new LiveObjects(registries);
        undo.Adapt = live.Adapt;

        using var user = new NetcdClient(options);
        await UndoSpace.RequireAsync(
            call, user, Encoding.UTF8.GetString(prefix), report, room => report.RehearseAsync(room.Add, UndoAsync));
        if (_guardsNeighbours && keys.Any(IsNeighbour))
        {
            await RefuseNeighboursAsync(UndoAsync);
        }

        var pause = new ControllerPause(call, report);
        foreach (var one in registries)
        {
            await pause.AddAsync(one);
        }

        undo.Spares = key => !_isExact && (pause.IsLease(key) || (IsNeighbour(key) && !report.IsDryRun));
        if (registries is not [])
        {
            await RefuseOldStatusAsync(live, UndoAsync);
        }

        var isRewind = !_isExact && registries is not [];
        var needsRestart = isRewind
            ? await ConfirmRewindAsync(UndoAsync, isInNamespace: registry?.Keys.Decode([.. prefix, (byte)'x']) is { Namespace.Length: > 0 })
            : exact is { RestoresUid: true } or { CancelsDeletion: true };
        if (report.IsDryRun)
        {
            await UndoAsync();
            if (needsRestart)
            {
                pause.Announce();
            }
        }
        else if (exact is { CancelsDeletion: true })
        {
            await undo.ReadStartAsync(); // Its controller has reported progress meanwhile, which is no reason to let it go on.
            await exact.WriteAsync(UndoAsync);
            await (report.Changes > 0 ? pause.RunAsync(static () => Task.CompletedTask) : Task.CompletedTask); // It cannot wait for that.
        }
        else
        {
            await (exact is null ? WriteAsync() : exact.WriteAsync(WriteAsync));
        }

        var isRestartDue = !report.IsDryRun && report.Changes > 0 && needsRestart && !pause.RestartsAll;
        return report.Finish(source.Point, isRestartDue ? UndoSteps.Restart : null);

        Task WriteAsync() => !needsRestart ? UndoAsync() : pause.RunAsync(async () =>
        {
            // A live cluster has changed its leases and statuses during the pause, and would at each repetition.
            await (isRewind && pause.RestartsAll ? undo.ReadStartAsync() : Task.CompletedTask);
            await UndoAsync();
        });

        Task UndoAsync() => undo.RunAsync(source, wanted, call.Console.IsErrorTerminal ? CountWanted() : null);

        long? CountWanted() => wanted.TryGetNonEnumeratedCount(out var count) ? count : source.Count(undo.Range);
    }

    /// <summary>The revision of a deletion, in place of the one before it, must not cost the object that has the name now.</summary>
    private void RefuseDeletion(ObjectKey key)
    {
        if (!call.Flags.Switch("allow-conflicts"))
        {
            report.Refuse(
                ExitCode.ServerError,
                $"{source.Name} has no {SingleLine.Escape(key.KindAndName)} at {source.Point}, so undo would delete it, past its "
                    + "finalizers. Check the point in time. If that is meant, add --allow-conflicts.");
        }
    }

    /// <summary>Returns whether the argument has probably caught a key by mistake, as <c>/app</c> does <c>/apple</c>.</summary>
    private bool IsNeighbour(ByteString key) => _guardsNeighbours && key.Length > prefix.Length && key[prefix.Length] != '/';

    private async Task RefuseNeighboursAsync(Func<Task> undo)
    {
        var (count, first) = (0L, "");
        await report.RehearseAsync(
            (key, _, _) => (count, first) = IsNeighbour(ByteString.CopyFrom(ArgumentBytes.Encode(key)))
                ? (count + 1, count == 0 ? key : first)
                : (count, first),
            undo);
        if (count > 0)
        {
            var name = SingleLine.Escape(Name);
            report.Refuse(
                ExitCode.BadArguments,
                $"the prefix {name} would also change {Pluralizer.Keys(count)} outside {name}/, such as {SingleLine.Escape(first)}. "
                    + $"For the keys below it, give {name}/. For the key {name} alone, add --exact. If all are meant, add --yes.");
        }
    }

    private async Task RefuseOldStatusAsync(LiveObjects live, Func<Task> undo)
    {
        var overwritten = new List<(ByteString, string)>();
        await report.RehearseAsync(
            (key, present, wanted) =>
            {
                if (present is not null && wanted is not null && LiveUpdate.FindObstacle(Read(present), Read(wanted)) is { } obstacle)
                {
                    overwritten.Add((ByteString.CopyFrom(ArgumentBytes.Encode(key)), obstacle));
                }
            },
            undo);
        if (await live.FindRewoundAsync(overwritten) is not [var first, .. var others])
        {
            return;
        }

        var problem = $"{first}, so undo cannot keep its live status{(others is [] ? "" : $", nor that of {others.Count} more")}. With an "
            + "old status, a finished job may run again, and an operator may miss the change";
        if (call.Flags.Switch("allow-conflicts"))
        {
            report.Note($"Warning: {problem}.");
        }
        else
        {
            report.Refuse(
                ExitCode.ServerError, $"{problem}. Revert the change with kubectl. To write the old status too, add --allow-conflicts.");
        }
    }

    /// <summary>A forgotten <c>--namespace</c> must not cost all newer objects of the cluster.</summary>
    /// <param name="undo">Is rehearsed.</param>
    /// <param name="isInNamespace">Whether the prefix names a namespace, so that a script has not forgotten it.</param>
    /// <returns>Whether an object would come back that the garbage collector knows as deleted.</returns>
    private async Task<bool> ConfirmRewindAsync(Func<Task> undo, bool isInNamespace)
    {
        report.Note($"Warning: {SingleLine.Escape(Name)} has Kubernetes objects. Without --namespace, undo rewinds all of them, "
            + "unchecked, and deletes newer ones past their finalizers. To bring back only deleted objects, add --namespace.");
        var counts = new Dictionary<string, long> { ["create"] = 0, ["overwrite"] = 0, ["delete"] = 0 };
        var revives = false;
        await report.RehearseAsync(
            (_, present, wanted) =>
            {
                counts[present is null ? "create" : wanted is null ? "delete" : "overwrite"]++;
                revives = revives || (wanted is not null && (present is null || LifeOf(present) != LifeOf(wanted)));
            },
            undo);
        var console = call.Console;
        var mayAsk = console.IsErrorTerminal && console.IsInputTerminal;
        if (report.IsDryRun || call.Flags.Switch("yes") || counts.Values.Sum() == 0 || (isInNamespace && !mayAsk))
        {
            return revives;
        }

        var summary = string.Join(", ", counts.Select(static one => $"{one.Key} {Pluralizer.Keys(one.Value)}"));
        if (!mayAsk)
        {
            report.Refuse(ExitCode.BadArguments, $"this would {summary}. If that is meant, add --yes.");
        }

        console.Confirm($"This will {summary}.");
        return revives;

        static (string Uid, bool IsTerminating) LifeOf(byte[] value)
        {
            var stored = Read(value);
            return (stored.Uid, stored.IsTerminating);
        }
    }

    private static StoredObject Read(byte[] value) => new(key: default, new() { Value = UnsafeByteOperations.UnsafeWrap(value) });
}
