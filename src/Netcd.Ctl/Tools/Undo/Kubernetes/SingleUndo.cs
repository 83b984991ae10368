using Netcd.Client.V3.Messages;
using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Reverts a named object, or brings back a cluster-scoped one. It makes the checks of <see cref="ExactUndo"/>.</summary>
/// <param name="context">Its steps are those of this object alone.</param>
/// <param name="old">The object in the source.</param>
/// <param name="present">The object in the cluster; null if it is missing.</param>
/// <param name="report">Gets the refusals.</param>
internal sealed class SingleUndo(UndoContext context, StoredObject old, StoredObject? present, UndoReport report)
{
    private readonly ExactUndo _exact = new(context, old, report);

    public PlannedObject Planned { get; } = new(old) { Present = present };

    public bool CancelsDeletion => _exact.CancelsDeletion;

    /// <param name="mayOverwrite">If not, only a deletion is undone.</param>
    public async Task CheckAsync(bool mayOverwrite)
    {
        if (present is { IsTerminating: false } && !mayOverwrite)
        {
            Planned.Set(UndoState.Exists, Planned.IsSameObject ? "it is already back" : "it exists again, and is left alone");
        }
        else if (present is not null && (context.Decryptor.ReadAlike(present.Pair, old.Pair) || LiveUpdate.Of(present, old) == present))
        {
            Planned.Set(UndoState.Exists, "it is as it was then, except for any status");
        }
        else if (old.Pair.Lease != 0)
        {
            Planned.Set(UndoState.Failed, "it had a time to live. To put it back with one, undo its key with --exact");
        }
        else
        {
            Planned.Wanted = new(old.Key, await _exact.CheckAsync());
            if (present is not null)
            {
                var obstacle = LiveUpdate.FindObstacle(present, old);
                await new LiveObjects([context.Registry], context.Decryptor).RefuseOldStatusAsync(
                    obstacle is null ? [] : [(old.Pair.Key, obstacle)], context.AllowsConflicts, report);
                Planned.Wanted = LiveUpdate.Of(present, Planned.Wanted);
                Planned.Set(UndoState.Update, reason: "");
            }
        }
    }

    /// <summary>A controller may report a new status meanwhile, which is no conflict. It can be repeated after a failure.</summary>
    public Task WriteAsync() => _exact.WriteAsync(async () =>
    {
        for (var (live, wanted) = (present, Planned.Wanted); ;)
        {
            var unchanged = Registry.HasRevision(old.Pair.Key, live?.Pair.ModRevision ?? 0);
            TxnRequest write = new() { Compare = { unchanged }, Success = { Registry.Put(wanted) } };
            if ((await context.Registry.Client.Keys.TxnAsync(write)).Succeeded)
            {
                return;
            }

            live = await context.Registry.GetAsync(old.Key);
            if (live is not null && (live.Pair.Value == wanted.Pair.Value || (present is null && live.IsReadable && live.Uid == old.Uid)))
            {
                return;
            }

            if (live is null || present is null || !(CancelsDeletion ? live.Uid == old.Uid : LiveUpdate.Of(live, present) == live))
            {
                Planned.Set(UndoState.Failed, "it has changed meanwhile. To overwrite that too, repeat the command");
                return;
            }

            wanted = LiveUpdate.Of(live, Planned.Wanted);
        }
    });
}
