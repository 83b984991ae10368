using Netcd.Mvcc;
using Netcd.Platform;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Counters;
using Netcd.Server.Entries;
using Netcd.Server.Memory;
using Netcd.Server.Proposals;
using Netcd.Server.Repair;
using Netcd.Server.Snapshots;
using Netcd.Server.State;
using Netcd.Server.Time;
using Netcd.Server.V3.Corruption;
using Netcd.Wire;

namespace Netcd.Server.Driver;

/// <summary>Brings the state machine up to date, and notifies all that follow it. Driver only.</summary>
internal sealed class ApplyLoop(
    RaftNode node,
    Applier applier,
    MvccStore store,
    SnapshotInstaller installer,
    Snapshotter snapshots,
    Repairer repairer,
    BackendCommitter? backend,
    ReadIndexBatcher reads,
    InFlightProposals inFlight,
    PendingProposals pending,
    LeaderClockSync clockSync,
    DelayCounters delays,
    WriteTracer tracer,
    TimeProvider time)
{
    private static readonly TimeSpan SliceTime = TimeSpan.FromMilliseconds(5);

    private long _sliceStartedAt;
    private ulong _applyingIndex;

    public UnappliedLeaseChanges Leases { get; } = new(node);

    /// <summary>Gets every applied entry, if the member has an archive.</summary>
    public AppliedTail? Tail { get; init; }

    public required StateSampler Sampler { get; init; }

    public HeapMonitor? Heap { get; init; }

    /// <summary>Whether this member's removal from the cluster was applied.</summary>
    public bool IsRemoved { get; private set; }

    /// <summary>Within a long entry: its index, if no client can see any of it. 0 for a revocation, whose lease is gone at once.</summary>
    public ulong HiddenIndex => EntryEnvelope.Decode(node.EntryAt(_applyingIndex).Data).Kind == EntryKind.LeaseRevoke ? 0 : _applyingIndex;

    /// <summary>Switches to a received snapshot that is on disk.</summary>
    public void Restore(SnapshotMetadata? snapshot)
    {
        if (snapshot is not null)
        {
            RunQueue.Spill();
            inFlight.OnSnapshot();
            installer.Restore();
            snapshots.StartFrom(snapshot.Id);
            backend?.OnSnapshotInstalled();
            Tail?.StartAfter(snapshot.Id);
            Sampler.Clear();
            repairer.OnSnapshotInstalled();
        }
    }

    /// <summary>Returns how many entries were applied: all, unless one needs a damaged value that is being repaired.</summary>
    public int Apply(IReadOnlyList<Entry> committed)
    {
        if (committed.Count == 0)
        {
            return 0;
        }

        var nowNs = time.NowNs();
        var startedAt = time.GetTimestamp();
        _sliceStartedAt = startedAt;
        tracer.Clock.Pause(startedAt);
        var waitingCount = pending.Count;
        var hasV2 = false;
        var count = 0;
        for (; count < committed.Count; count++)
        {
            var entry = committed[count];
            var revision = store.CurrentRevision;
            Invariant.Holds(entry.Index == committed[0].Index + (ulong)count);
            _applyingIndex = entry.Index;
            Leases.OnApplying(entry.Index);
            try
            {
                if (entry.Type == EntryType.Normal)
                {
                    hasV2 |= ApplyCommand(entry, nowNs) is not null;
                }
                else
                {
                    ApplyConfChange(entry, nowNs);
                }
            }
            catch (ValueUnavailableException) when (repairer.WillFetch && !store.HasPendingChanges && store.CurrentRevision == revision)
            {
                break;
            }

            Invariant.Holds(!store.HasPendingChanges);
            Invariant.Holds(store.CurrentRevision - revision is 0 or 1);
            snapshots.RecordApplied(entry);
            Tail?.Add(entry);
            Sampler.OnApplied(entry.Id);
            var endedAt = time.GetTimestamp();
            var took = time.GetElapsedTime(startedAt, endedAt);
            delays.RecordApply(took);
            tracer.OnApplied(entry, took);
            startedAt = endedAt;
            if (count + 1 < committed.Count && took > SliceTime / 10)
            {
                RunQueue.Spill(); // The next entries may take as long.
            }
        }

        tracer.Clock.Resume(startedAt);
        if (hasV2)
        {
            Heap?.OnV2Batch(waitingCount);
        }

        return count;
    }

    /// <summary>Within a long entry: whether the driver has applied for some milliseconds since it last did anything else.</summary>
    public bool TryEndSlice()
    {
        var now = time.GetTimestamp();
        var elapsed = time.GetElapsedTime(_sliceStartedAt, now);
        if (elapsed < SliceTime)
        {
            return false;
        }

        pending.Extend(elapsed); // The entry ends, so a timeout would only fail writes that are about to succeed.
        _sliceStartedAt = now;
        return true;
    }

    /// <inheritdoc cref="Applier.FreeCompacted"/>
    public bool FreeCompacted() => applier.FreeCompacted();

    /// <returns>The command if it is one of v2.</returns>
    private V2Command? ApplyCommand(Entry entry, long nowNs)
    {
        var command = applier.ApplyCommand(entry, nowNs);
        snapshots.Barrier.OnApplied(entry.Index, command);
        if (command is { Method: V2Method.QuorumGet })
        {
            reads.OnEntryApplied(command.RequestId);
        }
        else if (command is { Method: V2Method.Sync })
        {
            clockSync.ReadSync(command);
        }
        else if (command is null && !entry.Data.IsEmpty)
        {
            backend?.OnV3Entry(entry.Index);
        }

        return command;
    }

    private void ApplyConfChange(Entry entry, long nowNs)
    {
        var change = applier.ApplyConfChange(entry, nowNs);
        node.ApplyConfChange(change);
        snapshots.Barrier.OnApplied(entry.Index, v2: null);
        IsRemoved |= change is { Type: ConfChangeType.RemoveMember } && change.Member == node.Id;
    }
}
