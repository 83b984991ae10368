using Netcd.Platform;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Leadership;
using Netcd.Server.Lifecycle;
using Netcd.Server.Proposals;
using Netcd.Server.Snapshots;
using Netcd.Server.Time;

namespace Netcd.Server.Driver;

/// <summary>
/// Drives the Raft node, and orders its effects on the peers, the log and the stores. One thread at a time runs it, and it never waits.
/// </summary>
internal sealed class MemberDriver(
    RaftNode node,
    DriverInbox inbox,
    MessageStepper messages,
    RaftLogWriter log,
    MessageSender sender,
    ApplyLoop applied,
    ReadIndexBatcher reads,
    InFlightProposals inFlight,
    ProposalDelay delay,
    WriteTracer tracer,
    LeaderDuties duties,
    DiskWatchdog disk,
    SlowDiskHandover slowDisk,
    Housekeeping housekeeping,
    SnapshotInstaller installer,
    LeaderObserver leaders)
{
    private MemberStopReason? _end;
    private bool _isFreeing; // Whether compacted memory remains to be freed.
    private bool _takesInput; // False during the replay at a start, and during a stop.
    private int _ticksSinceRemoval;

    /// <summary>What runs at each tick, in order. Raft's own tick is among them.</summary>
    public required IReadOnlyList<Action> TickJobs { get; init; }

    /// <summary>Raft's own tick, which a leader also runs within a long entry.</summary>
    public required Action TickRaft { get; init; }

    /// <summary>As in etcd, a removed member keeps running for so many ticks: it may still need to tell others of the commit.</summary>
    public required int TicksAfterRemoval { get; init; }

    /// <summary>The Raft node. Driver thread only.</summary>
    public RaftNode Node => node;

    /// <summary>Whether an iteration would find work. Driver thread only.</summary>
    public bool HasWork => HasWorkLeft || log.HasProgress || inbox.HasAny(withProposals: TakesProposals);

    /// <summary>Applies the committed entries recovered from disk, before the thread starts.</summary>
    public void ApplyRecovered() => DrainReady();

    /// <summary>
    /// Handles all that has arrived since the last iteration. Returns why the member stops (on request, or removed), or null while it
    /// runs. Exceptions from the disk or the state machine propagate.
    /// </summary>
    public MemberStopReason? RunIteration()
    {
        _takesInput = true;
        var batch = inbox.TakeAll(withProposals: TakesProposals);
        log.ReportProgress();
        Handle(batch);
        if (_isFreeing || batch.Tick)
        {
            RunQueue.Spill(); // What follows may take milliseconds.
        }

        housekeeping.Run(batch.Tick);
        _isFreeing = applied.FreeCompacted();
        return _end ?? (batch.Stop ? MemberStopReason.Stopped : null);
    }

    /// <summary>Runs an iteration only if it cannot block or take long: one that steps Raft and sends, and applies nothing.</summary>
    public void RunIterationIfShort()
    {
        if (_takesInput && !HasWorkLeft && !log.HasProgress && !node.HasReady && inbox.TakeIfShort(TakesProposals) is { } batch)
        {
            Handle(batch);
        }
    }

    /// <summary>Keeps heartbeats, renewals and reads going within a large deletion or revocation (decisions 54 and 84).</summary>
    /// <remarks>
    /// <para>
    /// One entry can delete millions of keys, and applying it can outlast an election timeout. A leader that sent nothing for so long would
    /// be deposed, and leases could not be renewed. So the store calls this method from within its loop over the keys, and every 5 ms the
    /// method handles the input that cannot wait.
    /// </para>
    /// <para>
    /// The invariant: the store is between two revisions, so nothing here may apply an entry or freeze the state. That is why this method
    /// takes only the node's outgoing work, and never a <see cref="Ready"/>. Proposals stay in the inbox.
    /// </para>
    /// <para>
    /// For example, the leader begins to apply entry 90, which deletes two million keys. A tick, a linearizable read and a put arrive. The
    /// next call takes the tick and the read, and sends heartbeats that name entry 90. In a later call, all members have responded that no
    /// client has seen entry 90 yet, so the read is served from the state of entry 89. The put is proposed after the deletion has ended.
    /// </para>
    /// </remarks>
    public void ServeHeartbeats()
    {
        if (!_takesInput || !applied.TryEndSlice())
        {
            return;
        }

        var hiddenIndex = applied.HiddenIndex;
        node.OnLongEntry(hiddenIndex);
        var batch = inbox.TakeUrgent(withTick: node.Role == RaftRole.Leader); // A follower takes no votes now, so it must not campaign.
        batch.Messages.ForEach(messages.Step);
        if (batch.Tick)
        {
            TickRaft();
        }

        leaders.Publish(node);
        duties.Propose(acceptsProposals: false); // A deposed leader stops the clocks of its leases before it confirms anything.
        batch.Readers.ForEach(reads.Add);
        reads.Advance();
        Dispatch(node.TakeOutgoing());
        reads.CompleteEarly(hiddenIndex, applied.Leases.AreCurrent);
        RunQueue.Spill(); // No response may wait for the end of this entry.
    }

    /// <summary>Handles what the disk has done, and no other input. For a member that stops.</summary>
    public void HandleDiskProgress()
    {
        _takesInput = false;
        log.ReportProgress();
        DrainReady();
    }

    /// <summary>Reports a lost message to Raft. Driver thread only.</summary>
    public void ReportUnreachable(MemberId member) => node.ReportUnreachable(member);

    /// <summary>Reports the result of sending a snapshot to Raft. Driver thread only.</summary>
    public void ReportSnapshot(MemberId member, bool isReceived) => sender.FinishSnapshot(member, isReceived);

    /// <summary>Stops the member because it was removed from the cluster. Driver thread only.</summary>
    public void StopAsRemoved() => _end ??= MemberStopReason.Removed;

    /// <summary>
    /// Offers Raft a received snapshot that is staged next to the log. On return, it is queued for the disk or discarded as
    /// stale. Returns false if the previous snapshot is still being installed. Driver thread only.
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
        messages.StepSnapshot(received.Message);
        DrainReady();
        installer.Withdraw();
        return true;
    }

    /// <summary>Whether there is a leader that accepts proposals.</summary>
    private bool HasLeader => node.Leader != MemberId.None && !node.IsTransferringLeadership && !node.SuspectsLeader;

    private bool CanPropose => HasLeader && !disk.IsAtByteLimit;

    /// <summary>Whether proposals may leave the inbox. Otherwise they stay queued (backpressure).</summary>
    private bool TakesProposals => CanPropose && !inFlight.HoldsNewer;

    /// <summary>What proposals in the inbox wait for; null if only for the driver.</summary>
    private RequestPhase? BackpressureCause =>
        !HasLeader || inFlight.HoldsNewer ? RequestPhase.Quorum
        : disk.IsAtByteLimit ? RequestPhase.Disk
        : !delay.IsActive ? null
        : node.StableIndex <= node.CommitIndex ? RequestPhase.Disk
        : RequestPhase.Quorum;

    /// <summary>Whether the last iteration left work that needs no new input.</summary>
    private bool HasWorkLeft => _isFreeing || (HasLeader && duties.IsBehind) || (inFlight.HasLost && CanPropose);

    private void Handle(InboxBatch batch)
    {
        var proposalsHaveWaited = !TakesProposals;
        foreach (var message in batch.Messages)
        {
            messages.Step(message);
        }

        if (batch.Tick)
        {
            Tick(); // Tick before proposing, since the tick may end the leader's term.
        }

        slowDisk.Observe(batch.Tick);
        delay.OnProgress();
        if (CanPropose)
        {
            inFlight.ProposeLostAgain();
        }

        Propose(batch.Proposals, mayWait: batch is { Tick: false, Stop: false, Calls: [] });
        duties.Propose(HasLeader);
        delay.OnProposed();
        foreach (var reader in batch.Readers)
        {
            reads.Add(reader);
        }

        foreach (var call in batch.Calls)
        {
            call();
        }

        DrainReady();
        inFlight.Observe();
        if (proposalsHaveWaited && (batch.Tick || TakesProposals))
        {
            inbox.DropProposals(inFlight.TryWithdraw); // They could overwrite what their callers have written elsewhere since.
        }

        tracer.Clock.SetBackpressure(BackpressureCause);
        inbox.DelaySmallBatch(delay.IsActive);
    }

    private void Propose(ProposalBatch proposals, bool mayWait)
    {
        if (!HasLeader || inFlight.HoldsNewer || (mayWait && delay.IsActive && proposals.IsSmall))
        {
            inbox.Requeue(proposals); // Wait for the next leader, for older proposals, or for the running commit.
            return;
        }

        tracer.OnProposing(proposals.Commands);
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
            messages.StepProposal(message);
        }
    }

    private void Tick()
    {
        foreach (var job in TickJobs)
        {
            job();
        }

        if (applied.IsRemoved && _ticksSinceRemoval++ == TicksAfterRemoval)
        {
            StopAsRemoved();
        }
    }

    private void DrainReady()
    {
        reads.Advance();
        while (node.HasReady)
        {
            leaders.Publish(node); // Publish before any response reveals the new commit index.
            HandleReady(node.TakeReady());
            reads.Advance();
        }

        leaders.Publish(node);
    }

    private void Dispatch(Outgoing outgoing)
    {
        reads.OnReadStates(outgoing.ReadStates);
        sender.Send(outgoing.Messages); // Votes and acknowledgements among them promise what is synced.
        sender.ReadEntries(outgoing.LogReads);
        log.Queue(outgoing.Write); // A leader replicates while it writes (thesis §10.2.1).
    }

    /// <summary>Processes one <see cref="Ready"/>. It has only what the disk's progress so far allows (decision 1).</summary>
    private void HandleReady(Ready ready)
    {
        Dispatch(ready.Outgoing);
        applied.Restore(ready.Snapshot);
        var appliedCount = applied.Apply(ready.Committed); // Synced by a quorum, and written here.
        if (appliedCount == ready.Committed.Count)
        {
            node.Advance(ready);
        }
        else
        {
            node.AdvancePartly(ready, appliedCount);
        }
    }
}
