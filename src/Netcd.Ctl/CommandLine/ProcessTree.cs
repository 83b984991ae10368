using Netcd.Platform;

namespace Netcd.Ctl.CommandLine;

/// <summary>Tracks a child and the processes that it has started, also after their parents have exited.</summary>
/// <remarks>
/// A process group of its own would be simpler. But the terminal sends Ctrl-C to one group only, and lets no other read its input.
/// </remarks>
/// <param name="rootId">The child.</param>
/// <param name="variables">
/// Each "NAME=value" that only this child was given. By them, a process in this group is found whose parent had exited before.
/// </param>
internal sealed class ProcessTree(int rootId, IReadOnlyList<string> variables)
{
    private HashSet<(int Id, string StartTime)>? _known;

    /// <summary>Returns the IDs of those that run now, each parent before its children.</summary>
    public IReadOnlyList<int> FindRunning()
    {
        var all = SystemProcess.Current.ListProcesses();
        var ownGroup = all.FirstOrDefault(static process => process.Id == Environment.ProcessId).GroupId;
        var found = all.Where(process => IsKnown(process) || (process.GroupId == ownGroup && HasVariables(process.Id))).ToList();
        var foundIds = found.Select(static process => process.Id).ToHashSet();
        var tree = found.FindAll(process => !foundIds.Contains(process.ParentId));
        var children = all.ToLookup(static process => process.ParentId);
        for (var next = 0; next < tree.Count; next++)
        {
            tree.AddRange([.. children[tree[next].Id].Except(tree)]);
        }

        _known = [.. tree.Select(static process => (process.Id, process.StartTime))];
        return [.. tree.Select(static process => process.Id)];
    }

    private bool IsKnown(ProcessEntry process) => _known?.Contains((process.Id, process.StartTime)) ?? process.Id == rootId;

    private bool HasVariables(int processId) =>
        variables.Count > 0 && !variables.Except(SystemProcess.Current.ReadEnvironment(processId), StringComparer.Ordinal).Any();
}
