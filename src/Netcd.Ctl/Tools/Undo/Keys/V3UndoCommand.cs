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
            ? new ExactUndo(UndoContext.Of(call, registry, source, report.Decryptor), new StoredObject(key, pair), report)
            : null;
        wanted = exact is null ? wanted : [await exact.CheckAsync()];

        var keys = undo.StartKeys.Concat(wanted.Select(static old => old.Key));
        var registries = registry is not null ? [registry] : _isExact ? [] : Registry.ListAmong(client, keys);
        var live = new LiveObjects(registries, report.Decryptor);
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
        var (point, isInNamespace) = (source.Point, registry?.Keys.Decode([.. prefix, (byte)'x']) is { Namespace.Length: > 0 });
        var needsRestart = isRewind
            ? await new PrefixRewind(call, source, live, report).ConfirmAsync(Name, UndoAsync, isInNamespace)
            : exact is not null && await exact.NeedsRestartAsync();
        exact?.AdviseObjectsOfDefinition();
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
        return report.Finish(point, isRestartDue ? UndoSteps.Restart : null);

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
        await live.RefuseOldStatusAsync(overwritten, call.Flags.Switch("allow-conflicts"), report);
    }

    private static StoredObject Read(byte[] value) => new(key: default, new() { Value = UnsafeByteOperations.UnsafeWrap(value) });
}
