using Google.Protobuf;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>The checks of an undo of a prefix that has Kubernetes' objects. A forgotten <c>--namespace</c> must not cost them.</summary>
internal sealed class PrefixRewind(Invocation call, PastSource source, LiveObjects live, UndoReport report)
{
    private readonly Dictionary<string, long> _counts = new() { ["create"] = 0, ["overwrite"] = 0, ["delete"] = 0 };
    private readonly Dictionary<Registry, Changes> _changes = [];
    private bool _cancelsDeletion;

    /// <summary>Returns whether the controller manager must be restarted.</summary>
    /// <param name="prefix">The argument.</param>
    /// <param name="undo">Is rehearsed.</param>
    /// <param name="isInNamespace">Whether the prefix names a namespace, so that a script has not forgotten it.</param>
    public async Task<bool> ConfirmAsync(string prefix, Func<Task> undo, bool isInNamespace)
    {
        report.Note($"Warning: {SingleLine.Escape(prefix)} has Kubernetes objects. Without --namespace, undo rewinds all of them, "
            + "with few checks, and deletes newer ones past their finalizers. To bring back only deleted objects, add --namespace.");
        await report.RehearseAsync(Add, undo);
        var needsRestart = _cancelsDeletion;
        foreach (var changes in _changes.Values)
        {
            await CheckVolumesAsync(changes.Context, changes.Storage);
            needsRestart = needsRestart || await changes.Restart.IsNeededAsync(source.Point, mayMove: false);
        }

        var console = call.Console;
        var mayAsk = console.IsErrorTerminal && console.IsInputTerminal;
        if (report.IsDryRun || call.Flags.Switch("yes") || _counts.Values.Sum() == 0 || (isInNamespace && !mayAsk))
        {
            return needsRestart;
        }

        var summary = string.Join(", ", _counts.Select(static one => $"{one.Key} {Pluralizer.Keys(one.Value)}"));
        if (!mayAsk)
        {
            report.Refuse(ExitCode.BadArguments, $"this would {summary}. If that is meant, add --yes.");
        }

        console.Confirm($"This will {summary}.");
        return needsRestart;
    }

    private void Add(string path, byte[]? presentValue, byte[]? wantedValue)
    {
        _counts[presentValue is null ? "create" : wantedValue is null ? "delete" : "overwrite"]++;
        var encoded = ByteString.CopyFrom(ArgumentBytes.Encode(path));
        if (live.Identify(encoded) is not var (registry, key))
        {
            return;
        }

        if (!_changes.TryGetValue(registry, out var changes))
        {
            var context = UndoContext.Of(call, registry, source, report.Decryptor);
            _changes[registry] = changes = new(context, new RestartCheck(context), Storage: []);
        }

        var (present, wanted) = (Read(presentValue), Read(wantedValue));
        _cancelsDeletion |= present is { IsTerminating: true } && wanted is { IsTerminating: false };
        if (wanted is not null && present?.Uid != wanted.Uid)
        {
            changes.Restart.Add(wanted);
        }

        if (key.Resource is ObjectKey.Claims or ObjectKey.Volumes)
        {
            changes.Storage[key] = (present, wanted);
        }

        StoredObject? Read(byte[]? value) => value is null ? null
            : report.Decryptor.TryOpen(new(key, new() { Key = encoded, Value = UnsafeByteOperations.UnsafeWrap(value) }));
    }

    /// <summary>Applies the rules for claims and volumes to the state that the undo would leave.</summary>
    private async Task CheckVolumesAsync(UndoContext context, Dictionary<ObjectKey, (StoredObject? Present, StoredObject? Wanted)> storage)
    {
        var replaced = storage.Where(static one => one.Key.Resource == ObjectKey.Claims && one.Value.Present?.Uid != one.Value.Wanted?.Uid)
            .Select(static one => one.Value).ToList();
        var restored = replaced.Select(static claim => claim.Wanted).OfType<StoredObject>().ToList();
        var checks = restored.ConvertAll(static claim => new PlannedObject(claim));
        foreach (var (key, change) in storage)
        {
            context.Registry.Planned[key] = change.Wanted;
        }

        await new ClaimRules(context, new(source.Point, restored, Related: [])).ApplyAsync(checks);
        var volumes = storage.Keys.Where(static key => key.Resource == ObjectKey.Volumes)
            .Concat(replaced.Select(static claim => claim.Present?.Volume).OfType<ObjectKey>());
        await foreach (var volume in context.Registry.GetAsync(volumes))
        {
            if (await ClaimRules.FindLostHolderAsync(context.Registry, volume) is { } holder)
            {
                checks.Add(new(volume));
                checks[^1].Conflict(
                    $"its claim {holder.Namespace}/{holder.Name} would be gone, so its reclaim policy would delete the data. "
                        + (storage.ContainsKey(volume.Key) ? "Put the claim back too" : "Set the policy Retain first"),
                    context.AllowsConflicts);
            }
        }

        context.Registry.Planned.Clear();
        foreach (var check in checks.Where(static one => one.Note != ""))
        {
            var problem = SingleLine.Escape($"{check.Key.FullName}: {check.Note}.");
            if (check.State == UndoState.Failed)
            {
                report.Refuse(ExitCode.ServerError, problem);
            }
            else
            {
                report.Note($"Warning: {problem}");
            }
        }
    }

    /// <summary>What the undo changes for one API server.</summary>
    private sealed record Changes(
        UndoContext Context, RestartCheck Restart, Dictionary<ObjectKey, (StoredObject? Present, StoredObject? Wanted)> Storage);
}
