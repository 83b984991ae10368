using Microsoft.Extensions.Logging;
using Netcd.Disk.Backend;
using Netcd.Disk.Segments;

namespace Netcd.Disk;

/// <summary>Checks at a start that <c>db</c> fits the log, and prepares it for the member's writes.</summary>
internal sealed class BackendRecovery(BackendFile backend, MemberMarkers markers, ILogger logger)
{
    /// <summary>Checks the file, and returns the last entry that it includes.</summary>
    /// <exception cref="DataDirectoryException">v3 data or a part of the log is lost.</exception>
    public ulong Check(ulong snapshotIndex, WalContents log, bool keepsV3Data)
    {
        var lastIndex = snapshotIndex + (ulong)log.Entries.Count;
        var summary = backend.Summarize();
        var index = backend.IndexOf(summary);
        if (keepsV3Data && index > lastIndex)
        {
            if (markers.HadV3Data.IsSet || summary.HasV3Data || summary.IsCheckpoint)
            {
                throw DataDirectoryException.BackendAheadOfLog(backend.FilePath, index, lastIndex);
            }

            // Only the index is ahead after a crash while adopting a snapshot without v3 data, and in etcd's backups.
            backend.Verify();
            return snapshotIndex;
        }

        if (index < snapshotIndex)
        {
            backend.Adopt(snapshotIndex);
            summary = backend.Summarize();
            index = backend.IndexOf(summary);
        }

        var problem = index < log.RestoredIndex ? "is missing or empty, and the log begins with a restore whose keys were only there"
            : index < snapshotIndex && (markers.HadV3Data.IsSet || summary.HasKeys)
                ? "is missing or older than the snapshot beside it, and had v3 keys or users"
            : null;
        if (keepsV3Data && problem is not null)
        {
            throw DataDirectoryException.BackendDamaged(
                backend.FilePath, offset: null, problem,
                "Run \"netcdctl recover\" or, to continue without them, run \"netcdctl repair --salvage\". "
                    + "A member of a cluster would then differ from the others: move its data directory away, and start it with --rejoin.");
        }

        return Math.Max(index, snapshotIndex);
    }

    /// <summary>Makes the file exist, with an index from the snapshot's up to the one that <see cref="Check"/> has returned.</summary>
    /// <param name="checkedIndex">That index.</param>
    /// <param name="snapshotIndex">The index of the snapshot.</param>
    /// <param name="log">The log after it.</param>
    /// <param name="isOpen">Whether the file is open for commits, as one with keys is.</param>
    /// <param name="keepsV3Data">Whether the member serves the file's v3 data.</param>
    public void Prepare(ulong checkedIndex, ulong snapshotIndex, WalContents log, bool isOpen, bool keepsV3Data)
    {
        backend.EnsureConsistentIndex();
        var summary = backend.Summarize();

        // A server would have begun a second term and appended entries.
        var isUnstartedRestore = log.Entries.Count == 0 && log.State.Term == 1 && snapshotIndex > 0 && snapshotIndex == summary.Index;
        if (isUnstartedRestore && summary.IsLaggingCopy)
        {
            DiskLog.RestoredFromLaggingBackend(logger, backend.FilePath);
        }

        if (summary.Index > checkedIndex)
        {
            backend.Rewind(checkedIndex);
        }

        if (!isOpen) // A file with keys has reached the snapshot, and Windows allows it no second writer.
        {
            backend.RaiseConsistentIndex(snapshotIndex);
        }

        if (keepsV3Data)
        {
            MarkIfHasV3Data();
            summary = backend.Summarize();
            if ((summary.IsFromEtcd && summary.HasKeys) || summary.HasBindingUsersOfEtcd(wereEnforced: log.IsFromEtcd))
            {
                markers.TakenOver.Set(value: true);
            }
        }
    }

    /// <summary>Records that the file has v3 data, so that its loss would be noticed. Thread-safe.</summary>
    public void MarkIfHasV3Data()
    {
        if (!markers.HadV3Data.IsSet && backend.Summarize().HasV3Data)
        {
            markers.HadV3Data.Set(value: true);
        }
    }
}
