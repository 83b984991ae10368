using Netcd.Ctl.Tools.Past;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Leaves out a job or a pod that was unfinished at the point in time, and has finished since. It would run twice.</summary>
internal static class FinishedJobs
{
    /// <summary>It moves the source on.</summary>
    public static async Task CheckAsync(UndoContext context, ArchivedNamespace archived, IEnumerable<PlannedObject> objects)
    {
        var open = objects
            .Where(static one => one is { State: UndoState.Create, Key.Resource: "jobs" or "pods", Wanted.IsReadable: true }
                && !one.Wanted.HasFinished)
            .ToDictionary(static one => one.Key);
        if (open.Count == 0)
        {
            return;
        }

        var finished = new List<PlannedObject>();
        try
        {
            await context.Source.ReadLaterAsync(context.Registry.Keys.Select([.. open.Keys]), change =>
            {
                // The kubelet ends a terminating pod as succeeded or failed.
                var later = context.Registry.Keys.Decode(change.Pair);
                var isDeleted = change.IsDeletion || later.IsTerminating;
                if ((isDeleted || later.HasFinished) && open.Remove(later.Key, out var planned) && !isDeleted)
                {
                    finished.Add(planned);
                }

                return open.Count > 0;
            });
        }
        catch (ArchiveException damage)
        {
            context.Steps.Add($"A job or pod that comes back may have finished since, and would then run twice. {damage.Message}");
        }

        var hasEnded = context.Source is { IsCurrent: false } or BackupSource { Coverage.IsCurrent: false };
        foreach (var job in open.Values.Where(one => hasEnded && one.Key.Resource == "jobs"))
        {
            job.Conflict($"{context.Source.Name} cannot tell whether it has finished since", context.AllowsConflicts);
        }

        if (context.AllowsConflicts)
        {
            finished.ForEach(static one => one.Warn("it has finished since"));
        }
        else if (finished is not [])
        {
            finished.ForEach(static one => one.Set(UndoState.LeftOut, "they have finished since"));
            var command = context.Steps.UndoNamespace(archived.Key.Name, archived.Point.Revision, finished.Select(static one => one.Key));
            context.Steps.Add(
                "These have finished since, and are left out. Only if they should run again:", $"{command} --allow-conflicts");
        }
    }
}
