using Netcd.Server.Memory;
using Netcd.Server.V3.Quota;

namespace Netcd.Check;

/// <summary>Compares the memory and disk space that the data will need with what there is.</summary>
internal static class ResourceCheck
{
    /// <summary>The memory of a revision besides its bytes in the file, as in docs/sizing.md.</summary>
    private const long RevisionOverheadBytes = 200;

    /// <param name="directory">The data.</param>
    /// <param name="memory">The heap limit.</param>
    /// <param name="quotaBytes">The configured quota: 0 for the default, negative for none.</param>
    public static IEnumerable<CheckFinding> Memory(DirectorySurvey directory, MemoryBudget memory, long quotaBytes)
    {
        var heldBytes = directory.DataBytes + (RevisionOverheadBytes * (directory.Backend?.Revisions ?? 0));

        // The budget is three times the data: the store may use two shares, and the log is read once.
        var weight = Math.Max(directory.DataBytes, heldBytes / 2) + (directory.LogBytes / 3);
        var data = $"{MemoryBudget.ToMiB(directory.DataBytes)} MiB of data and {MemoryBudget.ToMiB(directory.LogBytes)} MiB of log";
        if (weight <= memory.QuotaBytesMax)
        {
            yield return CheckFinding.Ok(
                $"{data} need about {MemoryBudget.ToMiB(MemoryBudget.NeedOf(weight))} MiB of memory, and this process may use "
                + $"{MemoryBudget.ToMiB(memory.LimitBytes)} MiB");
        }
        else
        {
            var fits = heldBytes + directory.LogBytes < memory.StoreBytesMax;
            yield return new(
                fits ? CheckLevel.Warning : CheckLevel.Stop,
                $"{data} {(fits ? "leave too little room" : "do not fit")} in memory: {memory.DescribeNeed(weight)}; or compact first");
        }

        if (quotaBytes == 0 && memory.QuotaBytesMax < StorageQuota.DefaultBytes)
        {
            yield return CheckFinding.Warning(
                $"the default quota of 2 GiB would be lowered to fit in memory: {memory.DescribeNeed(StorageQuota.DefaultBytes)}");
        }
        else if (quotaBytes > memory.QuotaBytesMax)
        {
            yield return CheckFinding.Warning(
                $"the quota of {MemoryBudget.ToMiB(quotaBytes)} MiB does not fit in memory: {memory.DescribeNeed(quotaBytes)}");
        }
    }

    /// <summary>netcd writes each checkpoint as a new file beside the old one.</summary>
    public static CheckFinding Disk(DirectorySurvey directory, long freeBytes) => new(
        freeBytes < directory.DataBytes ? CheckLevel.Stop : freeBytes < 2 * directory.DataBytes ? CheckLevel.Warning : CheckLevel.Ok,
        $"snapshots need up to {MemoryBudget.ToMiB(2 * directory.DataBytes)} MiB of free disk space, and there are "
        + $"{MemoryBudget.ToMiB(freeBytes)} MiB");
}
