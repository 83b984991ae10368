using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Counters;
using Netcd.Server.Entries;
using Netcd.Server.Leadership;
using Netcd.Server.Lifecycle;
using Netcd.Server.Memory;
using Netcd.Server.Proposals;
using Netcd.Server.Snapshots;
using Netcd.Server.Time;

namespace Netcd.Server.Driver;

/// <summary>
/// Drives the Raft node, and is the only writer of the log on disk and the store. Single-threaded and synchronous: it blocks only on
/// its inbox and the disk.
/// </summary>
internal sealed class MemberDriver(
    MemberId self,
    RaftNode node,
    RaftLogWriter log,
    Applier applier,
    ReadIndexBatcher reads,
    LeaderDuties duties,
    Snapshotter snapshots,
    SnapshotInstaller installer,
    MessageSender sender,
    DriverInbox inbox,
    PendingProposals pending,
    InFlightProposals inFlight,
    LeaderObserver leaders,
    TickMonitor ticks,
    LeaderFailureDetector failures,
    SlowDiskHandover slowDisk,
    WriteScheduler writes,
    DelayCounters delays,
    TimeProvider time)
{
    private MemberStopReason? _end;
    private bool _isFreeing; // Whether compacted memory remains to be freed.
    private int _ticksUntilStop = -1;

    /// <summary>Applies the committed entries recovered from disk, before the thread starts.</summary>
    public void ApplyRecovered(HardState saved)
    {
        log.StartFrom(saved);
        DrainReady();
    }

    /// <summary>Gets every applied entry, if the member has an archive.</summary>
    public AppliedTail? Tail { get; init; }

    /// <summary>Null unless the member owns its process.</summary>
    public YoungCollectionTrigger? Collector { get; init; }

    /// <summary>The Raft node. Driver thread only.</summary>
    public RaftNode Node => node;

    /// <summary>Whether an iteration would find work. Driver thread only.</summary>
    public bool HasWork => HasWorkLeft || inbox.HasAny(withProposals: AcceptsProposals);

    /// <summary>
    /// Runs one iteration. Returns why the member stopped (on request, or removed), or null while it runs. Exceptions from the disk or
    /// the state machine propagate.
    /// </summary>
    public MemberStopReason? RunIteration()
    {
        var batch = inbox.TakeAll(withProposals: AcceptsProposals);
        ProcessBatch(batch);
        if (batch.Stop)
        {
            _end ??= MemberStopReason.Stopped;
        }

        if (_end is not null)
        {
            snapshots.CommitAtStop();
        }

        return _end;
    }

    /// <summary>Handles a whole batch, so that one fsync covers all of it (group commit).</summary>
    public void ProcessBatch(InboxBatch batch)
    {
        foreach (var message in batch.Messages)
        {
            inFlight.OnMessageFrom(message.From);
            if (message.Type == MessageType.ReadIndex)
            {
                writes.OnForeignRead();
            }

            // Backpressure: the leader sends the entries again.
            if (message is not { Type: MessageType.Append, Entries.Count: > 0 } || !snapshots.IsBackendFarBehind)
            {
                duties.Step(message);
            }
        }

        if (batch.Tick)
        {
            Tick(); // Tick before proposing, since the tick may end the leader's term.
        }

        slowDisk.Observe(node);
        inFlight.Observe();
        Propose(batch.Proposals);
        duties.Propose(AcceptsProposals);
        batch.Readers.ForEach(reads.Add);
        foreach (var call in batch.Calls)
        {
            call();
        }

        DrainReady();
        if (snapshots.HasUnmarked && !installer.IsPending && log.TryWrite(snapshots.Mark))
        {
            snapshots.Purge();
        }

        if (snapshots.IsDue && !installer.IsPending)
        {
            log.TryWrite(snapshots.Take);
        }

        if (batch.Tick && !log.IsDiskFull)
        {
            snapshots.RetryBarrier(time);
        }

        snapshots.CommitIfDue(batch.Tick);
        snapshots.LimitLog(batch.Tick);
        _isFreeing = applier.FreeCompacted();
    }

    /// <summary>Completes a snapshot that was still being saved in the last iteration. Driver thread only.</summary>
    public void FinishStop()
    {
        if (snapshots.HasUnmarked && !installer.IsPending)
        {
            log.TryWrite(snapshots.Mark);
        }
    }

    /// <summary>Reports a lost message to Raft. Driver thread only.</summary>
    public void ReportUnreachable(MemberId member) => node.ReportUnreachable(member);

    /// <summary>Reports that a member's process seems to have exited. Driver thread only.</summary>
    public void ReportConnectionRefused(MemberId member) => failures.OnConnectionRefused(member);

    /// <summary>Reports the result of sending a snapshot to Raft. Driver thread only.</summary>
    public void ReportSnapshot(MemberId member, bool isReceived)
    {
        sender.FinishSnapshot(member);
        node.ReportSnapshot(member, isReceived);
    }

    /// <summary>
    /// Transfers leadership to the first eligible candidate and returns it, or null if there is none. Driver thread only.
    /// </summary>
    public MemberId? TransferLeadershipToFirst(IEnumerable<MemberId> candidates)
    {
        foreach (var candidate in candidates)
        {
            if (node.CanTransferTo(candidate))
            {
                node.TransferLeadership(candidate);
                return candidate;
            }
        }

        return null;
    }

    /// <summary>Stops the member because it was removed from the cluster. Driver thread only.</summary>
    public void StopAsRemoved() => _end ??= MemberStopReason.Removed;

    /// <summary>
    /// Offers Raft a received snapshot that is staged next to the log. On return, it has been installed or discarded as stale. Returns
    /// false if the previous snapshot is still being installed. Driver thread only.
    /// </summary>
    public bool TryInstallSnapshot(ReceivedSnapshot received)
    {
        DrainReady(); // Finish earlier work first, so that it is not mixed up with the snapshot.
        if (installer.IsPending)
        {
            received.Dispose();
            return false;
        }

        installer.Offer(received);
        node.Step(received.Message);
        DrainReady();
        installer.Withdraw();
        return true;
    }

    /// <summary>Whether there is a leader that accepts proposals. Otherwise they stay queued.</summary>
    private bool AcceptsProposals => node.Leader != MemberId.None && !node.IsTransferringLeadership && !node.SuspectsLeader;

    /// <summary>Whether the last iteration left work that needs no new input.</summary>
    private bool HasWorkLeft => _isFreeing || (AcceptsProposals && duties.IsBehind);

    private void Propose(ProposalBatch proposals)
    {
        if (!AcceptsProposals)
        {
            inbox.Requeue(proposals); // The leader was just lost or is transferring leadership. Wait for the next one.
            return;
        }

        foreach (var command in proposals.Commands)
        {
            node.Propose(command.Data);
            inFlight.Add(command.RequestId);
        }

        foreach (var change in proposals.ConfChanges)
        {
            node.ProposeConfChange(change.Data);
            inFlight.Add(change.RequestId);
        }

        foreach (var message in proposals.Forwarded)
        {
            node.Step(message);
        }
    }

    private void Tick()
    {
        failures.Tick();
        ticks.Observe(node);
        node.Tick();
        duties.Tick();
        reads.Tick();
        inFlight.Tick();
        writes.Tick();
        if (!AcceptsProposals)
        {
            inbox.DropAbandoned(proposal => pending.IsWaiting(proposal.RequestId));
        }

        if (_ticksUntilStop >= 0 && _ticksUntilStop-- == 0)
        {
            StopAsRemoved();
        }
    }

    private void DrainReady()
    {
        reads.Advance();
        var madeProgress = true;
        while (madeProgress && node.HasReady)
        {
            leaders.Publish(node); // Publish before any response reveals the new commit index.
            madeProgress = HandleReady(node.TakeReady());
            reads.Advance();
        }

        leaders.Publish(node);
    }

    /// <summary>
    /// Processes one <see cref="Ready"/>. The order of these steps is the durability contract. Returns false if the disk is full: then
    /// only the before-sync messages were sent, and the same work comes again.
    /// </summary>
    private bool HandleReady(Ready ready)
    {
        reads.OnReadStates(ready.ReadStates);
        if (ready.Entries.Count > 0)
        {
            slowDisk.BeginSave(node);
        }

        sender.Send(ready.SendBeforeSync); // A leader replicates while it writes (thesis §10.2.1).
        if (ready.Snapshot is { } snapshot && !log.TryWrite(() => installer.Save(snapshot, ready.HardState)))
        {
            return false;
        }

        var isSaved = log.TrySave(ready.HardState, ready.Entries);
        slowDisk.EndSave();
        if (!isSaved)
        {
            return false;
        }

        sender.Send(ready.SendAfterSync); // Votes and acknowledgements promise what is now on disk.
        if (ready.Snapshot is not null)
        {
            installer.Restore();
            snapshots.OnInstalled(ready.Snapshot.Id);
            Tail?.StartAfter(ready.Snapshot.Id);
        }

        Apply(ready.Committed); // Only entries that are already on this disk.
        node.Advance(ready);
        return true;
    }

    private void Apply(IReadOnlyList<Entry> committed)
    {
        if (committed.Count == 0)
        {
            return;
        }

        var (nowNs, startedAt) = (time.NowNs(), time.GetTimestamp());
        var (waiting, hasV2) = (pending.Count, false);
        foreach (var entry in committed)
        {
            inFlight.OnApplying(entry.Term);
            snapshots.RecordApplied(entry);
            if (entry.Type == EntryType.Normal)
            {
                hasV2 |= ApplyCommand(entry, nowNs) is not null;
            }
            else
            {
                ApplyConfChange(entry, nowNs);
            }

            Tail?.Add(entry, nowNs);
            var endedAt = time.GetTimestamp();
            delays.RecordApply(time.GetElapsedTime(startedAt, endedAt));
            startedAt = endedAt;
        }

        if (hasV2)
        {
            Collector?.OnBatch(waiting);
        }
    }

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
            duties.Apply(command);
        }
        else if (command is null && !entry.Data.IsEmpty)
        {
            snapshots.OnV3Entry(entry.Index);
        }

        return command;
    }

    private void ApplyConfChange(Entry entry, long nowNs)
    {
        var change = applier.ApplyConfChange(entry, nowNs);
        node.ApplyConfChange(change);
        snapshots.Barrier.OnApplied(entry.Index, v2: null);
        if (change is { Type: ConfChangeType.RemoveMember } && change.Member == self)
        {
            _ticksUntilStop = ticks.PerSecond; // As in etcd, keep running briefly: it may still need to tell other members of the commit.
        }
    }
}
