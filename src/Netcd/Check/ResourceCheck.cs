using Netcd.Server.Compatibility.Checking;
using Netcd.Server.Memory;

namespace Netcd.Check;

/// <summary>Compares the memory and disk space that the data will need with what there is.</summary>
internal static class ResourceCheck
{
    /// <summary>The index of a revision with a key of up to 50 bytes. Values stay on disk.</summary>
    private const long RevisionIndexBytes = 165;

    /// <summary>The same with its reserve for deletions and snapshots. The rule in docs/sizing.md adds the other shares.</summary>
    private const long RevisionBytes = 2 * RevisionIndexBytes;

    /// <summary>Two WAL segments.</summary>
    private const long FreeBytesMin = 128 * MemoryBudget.MiB;

    /// <param name="directory">The data.</param>
    /// <param name="memory">The heap limit.</param>
    public static CheckFinding Memory(DirectoryProbe directory, MemoryBudget memory)
    {
        var revisions = directory.Backend?.Revisions ?? 0;
        var need = MemoryBudget.NeedOf(RevisionBytes * revisions, directory.SnapshotBytes) + directory.LogBytes;
        var data = $"{MemoryBudget.ToMiB(directory.DataBytes)} MiB of data in {revisions} v3 revisions, and "
            + $"{MemoryBudget.ToMiB(directory.LogBytes)} MiB of log";
        if (need <= memory.LimitBytes)
        {
            return CheckFinding.Ok(
                $"{data} need about {MemoryBudget.ToMiB(need)} MiB of memory with keys of up to 50 bytes, and this process may use "
                + $"{MemoryBudget.ToMiB(memory.LimitBytes)} MiB");
        }

        var fits = (RevisionIndexBytes * revisions) + directory.SnapshotBytes + directory.LogBytes < memory.StoreBytesMax;
        return new(
            fits ? CheckLevel.Warning : CheckLevel.Stop,
            $"{data} {(fits ? "leave too little room" : "do not fit")} in memory, where each revision has its index while values stay on "
            + $"disk: {memory.Describe(need)}; or compact first");
    }

    /// <summary>A take-over needs no second copy. A snapshot that a leader sends later does, as in etcd.</summary>
    public static CheckFinding Disk(DirectoryProbe directory, long freeBytes)
    {
        var least = FreeBytesMin + directory.SnapshotBytes;
        return new(
            freeBytes < least ? CheckLevel.Stop : freeBytes < least + directory.DataBytes ? CheckLevel.Warning : CheckLevel.Ok,
            $"the log and a snapshot from a leader need up to {MemoryBudget.ToMiB(least + directory.DataBytes)} MiB of free disk space, "
            + $"and there are {MemoryBudget.ToMiB(freeBytes)} MiB");
    }
}
