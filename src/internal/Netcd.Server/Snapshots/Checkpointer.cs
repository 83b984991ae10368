using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Raft.Log;
using Netcd.Server.Logging;
using Netcd.Server.State;

namespace Netcd.Server.Snapshots;

/// <summary>Rewrites <c>db</c> between snapshots and at a clean stop, which bounds its lag behind the log. Driver thread only.</summary>
internal sealed class Checkpointer(DataDirectory directory, AppliedState state, ILogger logger)
{
    private const double DelaySecondsMin = 10;

    /// <summary>The delay grows with the data, so that checkpoints write no more than this on average.</summary>
    private const double BytesPerSecondMax = 1_000_000;

    private ulong _lastV3Index;
    private bool _isDirty;
    private long? _dirtySince;
    private volatile bool _hasFailed; // Set by the writing thread.

    /// <summary>Records that a v3 entry was applied.</summary>
    public void OnV3Entry(ulong index) => (_lastV3Index, _isDirty) = (index, true);

    /// <summary>Cancels the pending checkpoint: the present state is being written.</summary>
    public void Reset() => (_isDirty, _dirtySince, _hasFailed) = (false, null, false);

    /// <summary>Whether the oldest entry that <c>db</c> lacks has waited long enough. Call it at each tick.</summary>
    public bool IsDue(TimeProvider time)
    {
        if (!_isDirty && !_hasFailed)
        {
            return false;
        }

        _dirtySince ??= time.GetTimestamp();
        var delaySeconds = DelaySecondsMin + (state.V3Store.ReadSize().Bytes / BytesPerSecondMax);
        return time.GetElapsedTime(_dirtySince.Value).TotalSeconds >= delaySeconds;
    }

    /// <summary>Freezes the state and returns the job that writes it, for any thread.</summary>
    /// <param name="applied">The last entry in the state.</param>
    /// <param name="isFinal">Whether the member stops, so that the file will stay current.</param>
    public Action Prepare(EntryId applied, bool isFinal)
    {
        directory.Wal.SyncCommitIndex(); // After a power failure, db must not be ahead of the commit index.
        Reset();
        var cluster = state.Cluster.View.ToBackend(applied.Term);
        var (buckets, lastV3Index) = (state.Freeze().Buckets, _lastV3Index);
        return () => Write(applied.Index, lastV3Index, cluster, buckets, isFinal);
    }

    private void Write(ulong appliedIndex, ulong lastV3Index, BackendMembership cluster, IReadOnlyList<BucketSource> buckets, bool isFinal)
    {
        try
        {
            if (directory.ReadBackendIndex() < lastV3Index)
            {
                directory.SaveV3Data(appliedIndex, cluster, buckets);
            }

            if (isFinal)
            {
                directory.MarkBackendCurrent();
            }
        }
        catch (IOException failure)
        {
            _hasFailed = true;
            MemberLog.CheckpointFailed(logger, directory.BackendPath, failure.Message);
        }
    }
}
