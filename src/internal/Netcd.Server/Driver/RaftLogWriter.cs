using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft.Log;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;

namespace Netcd.Server.Driver;

/// <summary>
/// Persists the Raft log. A full disk leaves the log unchanged and the driver retries; any other failure stops the member. Driver
/// thread only, except for <see cref="IsDiskFull"/>.
/// </summary>
/// <param name="directory">The data directory with the WAL.</param>
/// <param name="pending">The waiting proposals. They fail when the disk is full.</param>
/// <param name="tracer">Measures each save.</param>
/// <param name="logger">Logs when the disk fills up and when it has space again.</param>
internal sealed class RaftLogWriter(DataDirectory directory, PendingProposals pending, WriteTracer tracer, ILogger logger)
{
    private HardState _saved;
    private volatile bool _isDiskFull;

    /// <summary>
    /// Whether the last write failed for lack of space. Nothing new should be proposed until a write succeeds. Any thread.
    /// </summary>
    public bool IsDiskFull => _isDiskFull;

    /// <summary>Sets the hard state that is on disk at startup.</summary>
    public void StartFrom(HardState saved) => _saved = saved;

    /// <summary>Saves new entries and hard state with one fsync. Returns false if the disk is full.</summary>
    /// <remarks>
    /// A changed commit index alone is also written, without fsync, so that a reader of the data directory sees everything acknowledged
    /// to clients.
    /// </remarks>
    public bool TrySave(HardState state, IReadOnlyList<Entry> entries) =>
        (entries.Count == 0 && state == _saved) || TrySaveNew(state, entries);

    /// <summary>Runs a write. Returns false if the disk is full.</summary>
    public bool TryWrite(Action write)
    {
        try
        {
            write();
        }
        catch (DiskFailedException failure) when (failure.IsRetryable)
        {
            if (!_isDiskFull)
            {
                _isDiskFull = true;
                MemberLog.DiskFull(logger, failure.File);
            }

            pending.FailAll(ProposalResult.NoSpace); // They may still be committed once there is space.
            return false;
        }

        if (_isDiskFull)
        {
            _isDiskFull = false;
            MemberLog.SpaceFound(logger);
        }

        return true;
    }

    private bool TrySaveNew(HardState state, IReadOnlyList<Entry> entries) => TryWrite(() =>
    {
        var startedAt = WriteTracer.BeginSave();
        directory.Wal.Save(state, entries);
        tracer.EndSave(entries, startedAt);
        _saved = state;
    });
}
