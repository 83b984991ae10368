using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.Snapshots;
using Netcd.Server.Storage;

namespace Netcd.Server.Driver;

/// <summary>Passes Raft's writes to the disk, and the disk's progress to Raft. It never waits. Driver only.</summary>
internal sealed class RaftLogWriter(
    RaftNode node,
    WalQueue wal,
    SnapshotInstaller installer,
    DiskWatchdog disk,
    SlowDiskHandover slowDisk,
    PendingProposals pending,
    WriteTracer tracer,
    ILogger logger)
{
    /// <summary>Whether <see cref="ReportProgress"/> has something to do.</summary>
    public bool HasProgress => wal.HasProgress;

    public void Queue(LogWrite? write)
    {
        if (write is not null)
        {
            wal.Add(write, write.Snapshot is { } snapshot ? installer.Accept(snapshot, write.HardState) : null);
            slowDisk.OnQueued(write);
            tracer.OnQueued(write);
        }
    }

    /// <summary>Reports to Raft what is written and synced. A full disk fails the waiting requests; any other failure is thrown.</summary>
    public void ReportProgress()
    {
        while (wal.TryTakeProgress(out var progress))
        {
            switch (progress)
            {
                case (WalEvent.Written, { } write, _):
                    node.OnWritten(write);
                    break;
                case (WalEvent.Synced, { } write, _):
                    node.OnSynced(write);
                    slowDisk.OnSynced(write);
                    tracer.OnSynced(write);
                    break;
                case (WalEvent.NoSpace, _, { } file):
                    OnNoSpace(file);
                    break;
                case (WalEvent.SpaceFound, _, _):
                    disk.IsFull = false;
                    MemberLog.SpaceFound(logger);
                    break;
                default:
                    throw new UnreachableException($"{progress} is incomplete.");
            }
        }
    }

    private void OnNoSpace(string file)
    {
        if (!disk.IsFull)
        {
            disk.IsFull = true;
            MemberLog.DiskFull(logger, file);
        }

        pending.FailAll(ProposalResult.NoSpace); // They may still be committed.
    }
}
