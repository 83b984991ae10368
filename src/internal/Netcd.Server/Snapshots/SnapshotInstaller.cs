using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Server.Logging;
using Netcd.Server.Scheduling;
using Netcd.Server.State;

namespace Netcd.Server.Snapshots;

/// <summary>Replaces the log and the store with a received snapshot, once Raft accepts it. Driver thread only.</summary>
internal sealed class SnapshotInstaller(
    DataDirectory directory,
    AppliedState state,
    ClusterMembership membership,
    PeerRoster roster,
    MembershipLogger membershipLog,
    IMemberThreads threads,
    ILogger logger)
{
    private ReceivedSnapshot? _offered;
    private bool _isAccepted;
    private TaskCompletionSource _restored = threads.CreateWaiter();

    /// <summary>Whether Raft has accepted a snapshot that is not restored yet.</summary>
    public bool IsPending => _isAccepted;

    /// <summary>Completes when the next snapshot is restored. Any thread.</summary>
    public Task NextRestore => Volatile.Read(ref _restored).Task;

    /// <summary>Stages a snapshot while Raft decides on it.</summary>
    public void Offer(ReceivedSnapshot received)
    {
        Invariant.Holds(_offered is null);
        _offered = received;
    }

    /// <summary>Returns the operation that persists the snapshot as the state that the next start recovers from.</summary>
    public Action Accept(SnapshotMetadata metadata, HardState state)
    {
        Invariant.Holds(_offered is not null);
        var file = _offered!.File; // Checked just above.
        Invariant.Holds(file.Metadata!.Id == metadata.Id); // Only finished files are offered.
        _isAccepted = true;
        var backend = _offered.Backend;
        var cluster = _offered.State.Cluster.ToBackend(metadata.Id.Term);
        return () => directory.InstallSnapshot(file, backend, cluster, state);
    }

    /// <summary>Switches to the saved snapshot: the store, the membership and the peers.</summary>
    public void Restore()
    {
        var restored = _offered!; // Accepted before.
        state.Restore(restored.State);
        membership.Publish();
        roster.Reset(membership.Current);
        MemberLog.RestoredSnapshot(logger, restored.File.Metadata!.Id.Index); // Not null, as in Accept.
        membershipLog.LogCurrent(membership.Current);
        Clear();
        Interlocked.Exchange(ref _restored, threads.CreateWaiter()).SetResult();
    }

    /// <summary>Discards a snapshot that Raft rejected as stale.</summary>
    public void Withdraw()
    {
        if (!_isAccepted)
        {
            Clear();
        }
    }

    private void Clear()
    {
        _offered?.Dispose();
        _offered = null;
        _isAccepted = false;
    }
}
