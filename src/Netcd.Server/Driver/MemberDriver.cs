using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Server.Apply;
using Netcd.Server.Proposals;
using Netcd.Server.Reads;
using Netcd.Server.Snapshots;
using Netcd.Server.Stats;

namespace Netcd.Server.Driver;

/// <summary>
/// The one thread that owns consensus, the log on disk and all writes to the store. Plain synchronous code: what it
/// waits for is its inbox and the disk.
/// </summary>
internal sealed class MemberDriver(
    MemberId self,
    RaftNode node,
    LogOnDisk log,
    Applier applier,
    ReadRounds reads,
    LeaderDuties duties,
    SnapshotTaker snapshots,
    SnapshotInstaller installer,
    MessageSender sender,
    DriverInbox inbox,
    PendingProposals pending,
    ProposalsAtLeader atLeader,
    LeaderObserver leaders,
    TickWatch ticks,
    TimeProvider time)
{
    private MemberEnd? _end;
    private bool _isFreeing; // Memory of what was compacted.
    private int _ticksToEnd = -1;

    /// <summary>Applies what the disk holds as committed, before the thread starts.</summary>
    public void ApplyRecovered(HardState saved)
    {
        log.StartFrom(saved);
        CarryOutAll();
    }

    /// <summary>Consensus. Driver thread.</summary>
    public RaftNode Node => node;

    /// <summary>Whether a turn would find something to do. Driver thread.</summary>
    public bool IsDue => HasWorkLeft || inbox.HasAny(withProposals: TakesProposals);

    /// <summary>
    /// Does what there is to do. How the member ended: told to stop, or removed; null while it goes on. Throws what the
    /// disk or the state machine threw.
    /// </summary>
    public MemberEnd? TakeTurn()
    {
        var batch = inbox.TakeAll(withProposals: TakesProposals);
        RunOnce(batch);
        if (batch.Stop)
        {
            _end ??= MemberEnd.Stopped;
        }

        if (_end is not null)
        {
            snapshots.CheckpointAtStop();
        }

        return _end;
    }

    /// <summary>Handles everything that arrived in the meantime, so that one fsync serves all of it.</summary>
    public void RunOnce(InboxBatch batch)
    {
        foreach (var message in batch.Messages)
        {
            atLeader.NoteSignOfLife(message.From);
            duties.Step(message);
        }

        if (batch.Tick)
        {
            Tick(); // Before proposals are taken: it may be the end of the leader.
        }

        atLeader.Observe();
        Propose(batch.Proposals);
        duties.Propose(TakesProposals);
        batch.Readers.ForEach(reads.Add);
        foreach (var call in batch.Calls)
        {
            call();
        }

        CarryOutAll();
        if (snapshots.IsDue && !installer.IsBehind && !snapshots.TryLeaveOut())
        {
            log.TryWrite(snapshots.Take);
        }

        if (batch.Tick && !log.IsDiskFull)
        {
            snapshots.CheckpointIfDue(time);
        }

        snapshots.LimitLog();
        _isFreeing = applier.FreeCompacted();
    }

    /// <summary>Tells consensus that a message was lost. Driver thread.</summary>
    public void ReportUnreachable(MemberId member) => node.ReportUnreachable(member);

    /// <summary>Tells consensus what became of a snapshot that was sent. Driver thread.</summary>
    public void ReportSnapshot(MemberId member, bool isReceived)
    {
        sender.FinishSnapshot(member);
        node.ReportSnapshot(member, isReceived);
    }

    /// <summary>Has the leader hand over to the first of these that can take over; null if none can. Driver thread.</summary>
    public MemberId? HandOverToFirst(IEnumerable<MemberId> candidates)
    {
        foreach (var candidate in candidates)
        {
            if (node.MayTakeOver(candidate))
            {
                node.TransferLeadership(candidate);
                return candidate;
            }
        }

        return null;
    }

    /// <summary>Ends the member because the cluster no longer knows it. Driver thread.</summary>
    public void EndAsRemoved() => _end ??= MemberEnd.Removed;

    /// <summary>
    /// Takes in a snapshot that lies ready beside the log. When this returns, consensus has seen it; it is in use, or
    /// was found to be old. False if it came too soon after another one. Driver thread.
    /// </summary>
    public bool TryTakeIn(ReceivedSnapshot received)
    {
        CarryOutAll(); // What came before it must not be mixed up with it.
        if (installer.IsBehind)
        {
            received.Dispose();
            return false;
        }

        installer.Offer(received);
        node.Step(received.Message);
        CarryOutAll();
        installer.Withdraw();
        return true;
    }

    /// <summary>Whether there is a leader that takes proposals; else they wait.</summary>
    private bool TakesProposals => node.Leader != MemberId.None && !node.IsHandingOver;

    /// <summary>Whether the last turn left something that waits for nobody.</summary>
    private bool HasWorkLeft => _isFreeing || (TakesProposals && duties.IsBehind);

    private void Propose(ProposalBatch proposals)
    {
        if (!TakesProposals)
        {
            inbox.PutBack(proposals); // The leader was lost just now, or hands over; they wait for the next.
            return;
        }

        foreach (var command in proposals.Commands)
        {
            node.Propose(command.Data);
            atLeader.Add(command.RequestId);
        }

        foreach (var change in proposals.ConfChanges)
        {
            node.ProposeConfChange(change.Data);
            atLeader.Add(change.RequestId);
        }

        foreach (var message in proposals.Forwarded)
        {
            node.Step(message);
        }
    }

    private void Tick()
    {
        ticks.Observe(node);
        node.Tick();
        duties.Tick();
        reads.Tick();
        atLeader.Tick();
        if (!TakesProposals)
        {
            inbox.DropAbandoned(proposal => pending.IsWaiting(proposal.RequestId));
        }

        if (_ticksToEnd >= 0 && _ticksToEnd-- == 0)
        {
            EndAsRemoved();
        }
    }

    private void CarryOutAll()
    {
        reads.Continue();
        var progresses = true;
        while (progresses && node.HasReady)
        {
            leaders.Publish(node); // Before an answer goes out that shows the index it was committed at.
            progresses = CarryOut(node.TakeReady());
            reads.Continue();
        }

        leaders.Publish(node);
    }

    /// <summary>
    /// Carries out one <see cref="Ready"/>. The order of these lines is the durability contract. False if the disk is
    /// full: then nothing happened but what need not wait, and the same work comes again.
    /// </summary>
    private bool CarryOut(Ready ready)
    {
        reads.Take(ready.ReadStates);
        sender.Send(ready.SendBeforeSync); // A leader replicates while it writes (thesis §10.2.1).
        if (ready.Snapshot is { } place && !log.TryWrite(() => installer.Save(place, ready.HardState)))
        {
            return false;
        }

        if (!log.TrySave(ready.HardState, ready.Entries))
        {
            return false;
        }

        sender.Send(ready.SendAfterSync); // Votes and acknowledgements promise what is on this disk now.
        if (ready.Snapshot is not null)
        {
            installer.Restore();
            snapshots.StartFrom(ready.Snapshot.Id);
        }

        Apply(ready.Committed); // Only entries that this disk already holds.
        node.Advance(ready);
        return true;
    }

    private void Apply(IReadOnlyList<Entry> committed)
    {
        if (committed.Count == 0)
        {
            return;
        }

        var nowNs = time.NowNs();
        foreach (var entry in committed)
        {
            atLeader.Apply(entry.Term);
            snapshots.Count(entry);
            if (entry.Type == EntryType.Normal)
            {
                ApplyCommand(entry, nowNs);
            }
            else
            {
                ApplyConfChange(entry, nowNs);
            }
        }
    }

    private void ApplyCommand(Entry entry, long nowNs)
    {
        var command = applier.ApplyCommand(entry, nowNs);
        if (command is { Method: KeyMethod.QuorumGet })
        {
            reads.Pass(command.RequestId);
        }
        else if (command is { Method: KeyMethod.Sync })
        {
            duties.Apply(command);
        }
        else if (command is null && !entry.Data.IsEmpty)
        {
            snapshots.OnV3Entry(entry.Index);
        }
    }

    private void ApplyConfChange(Entry entry, long nowNs)
    {
        var change = applier.ApplyConfChange(entry, nowNs);
        node.ApplyConfChange(change);
        if (change is { Type: ConfChangeType.RemoveMember } && change.Member == self)
        {
            _ticksToEnd = ticks.PerSecond; // As etcd: it may still have to tell others of it.
        }
    }
}
