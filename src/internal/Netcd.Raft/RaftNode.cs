using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;
using Netcd.Raft.Progress;
using Netcd.Raft.ReadIndex;
using Netcd.Raft.Roles;
using Netcd.Wire;

namespace Netcd.Raft;

/// <summary>
/// One member's Raft node, as a pure state machine: ticks, messages and proposals go in, and <see cref="Ready"/> comes out.
/// </summary>
/// <remarks>
/// The caller must call from one thread; process each <see cref="Ready"/> in the documented order and <see cref="Advance"/> it before
/// taking the next, with only <see cref="TakeOutgoing"/> in between; report the progress of each <see cref="LogWrite"/>, in order;
/// and call <see cref="ApplyConfChange"/> for each committed configuration change.
/// </remarks>
public sealed class RaftNode
{
    private readonly RaftNodeState _member;
    private readonly RoleTransitions _roles;
    private readonly VoteHandler _voting;
    private readonly FollowerHandler _follower;
    private readonly LeaderForwarder _forwarder;

    public RaftNode(RaftConfig config, PersistedRaftState state)
    {
        _member = new RaftNodeState(config, state);
        _roles = new RoleTransitions(_member);
        _voting = new VoteHandler(_member, _roles);
        _follower = new FollowerHandler(_member);
        _forwarder = new LeaderForwarder(_member);
    }

    public MemberId Id => _member.Id;

    /// <summary>Goes into every message. The driver compares it before <see cref="Step"/>.</summary>
    public HistoryId? History { get => _member.History; set => _member.History = value; }

    /// <summary>Makes a follower reject all appends. Its entries have the leader's terms and indexes, but lead to another state.</summary>
    public bool NeedsSnapshot { get => _member.NeedsSnapshot; set => _member.NeedsSnapshot = value; }

    public RaftRole Role => _member.Role;

    /// <summary>The leader of the current term, or <see cref="MemberId.None"/> if none is known.</summary>
    public MemberId Leader => _member.Leader;

    /// <summary>Why this member started its last election.</summary>
    public CampaignReason CampaignReason => _roles.CampaignReason;

    /// <summary>Whether this leader is transferring leadership. It accepts no proposals meanwhile.</summary>
    public bool IsTransferringLeadership => _roles.Leadership is { IsTransferring: true };

    /// <summary>Whether <see cref="SuspectLeader"/> was called, and the leader has been silent since.</summary>
    public bool SuspectsLeader => _member.Timer.SuspectsLeader;

    /// <summary>
    /// Whether what this member proposes now can become an entry only in the present term. False behind an etcd member, which
    /// may forward it to a later leader.
    /// </summary>
    public bool BindsProposalsToTerm => Role == RaftRole.Leader || _member.LeaderChecksProposalTerms;

    public Configuration Configuration => _member.Configuration;

    public ulong Term => _member.Term;

    public ulong CommitIndex => _member.Log.Committed;

    /// <summary>The highest index that this member has synced.</summary>
    public ulong StableIndex => _member.Log.Stable;

    /// <summary>
    /// The highest applied index. It is below <see cref="Compacted"/> from the arrival of a snapshot until that is restored.
    /// </summary>
    public ulong AppliedIndex => _member.Log.Applied;

    /// <summary>The entry at <see cref="AppliedIndex"/>.</summary>
    public EntryId LastApplied => _member.Log.LastApplied;

    /// <summary>Whether a snapshot, received or awaited, is about to replace the state machine. Nothing is applied until then.</summary>
    public bool IsRestoring => _member.Log.IsRestoring;

    /// <summary>Whether this member waits for a snapshot to replace its damaged state machine.</summary>
    public bool AwaitsState => _member.Log.Wait == StateWait.ForSnapshot;

    /// <summary>Whether committed entries pile up, because the state machine is damaged.</summary>
    public bool WaitsForRepair => AwaitsState || _member.Log.IsPostponed;

    /// <summary>Whether this member neither votes nor campaigns, because it has lost a log and is not yet past what was in it.</summary>
    public bool Abstains => _member.Abstains;

    /// <summary>The voters that an abstaining member must hear from before it follows a leader.</summary>
    public IReadOnlyCollection<MemberId> UnheardVoters => _member.Abstention?.Unheard ?? [];

    /// <summary>The highest index that a majority has synced without this member. 0 unless it is the leader.</summary>
    public ulong SyncedByFollowers => _roles.Leadership?.SyncedByFollowers ?? 0;

    /// <summary>Whether this member asks not to be handed the leadership for now. It campaigns as usual.</summary>
    public bool IsUnfitToLead
    {
        get => _member.IsUnfitToLead;
        set => _member.IsUnfitToLead = value;
    }

    /// <summary>Whether this member's disk takes no writes for now. Heartbeats and their responses say so.</summary>
    public bool CannotWrite
    {
        get => _member.CannotWrite;
        set => _member.CannotWrite = value;
    }

    /// <summary>Whether this member leads, and its followers that respond and can write are a majority.</summary>
    public bool CanFollowersCommit => _roles.Leadership?.HasWritingQuorum(countsLeader: false) ?? false;

    public EntryId Last => _member.Log.Last;

    /// <summary>The entry just before the first one in memory.</summary>
    public EntryId Compacted => _member.Log.Compacted;

    /// <summary>A follower that lacks compacted entries up to this index gets a snapshot. Later ones are read from the disk.</summary>
    public ulong CatchUpFloor => _member.Log.OnDisk.Floor;

    public HardState HardState => _member.HardState;

    /// <summary>Whether a Ready has work to do.</summary>
    public bool HasReady =>
        _member.Writes.HasChanges(HardState)
        || _member.Writes.HasSnapshotToRestore
        || _member.Log.HasApplicable
        || !_member.Outbox.IsEmpty
        || !_member.ReadStates.IsEmpty
        || _forwarder.HasProposals
        || _roles.Leadership is { HasMessagesDue: true };

    /// <summary>The term of an entry in memory or of the last compacted one.</summary>
    public ulong TermAt(ulong index) => _member.Log.TermAt(index);

    /// <summary>An entry in memory: one after <see cref="Compacted"/>, up to <see cref="Last"/>.</summary>
    public Entry EntryAt(ulong index) => _member.Log.At(index);

    /// <summary>
    /// Advances the logical clock by one tick: a leader's heartbeats become due, and other members move closer to an election.
    /// </summary>
    public void Tick()
    {
        _member.Log.IsPostponed = false;
        _roles.Tick();
    }

    /// <summary>Starts an election now. Does nothing on a leader or on a member outside the configuration.</summary>
    public void Campaign() => _roles.Campaign();

    /// <summary>Processes a message from another member. Ignores local and unknown types.</summary>
    /// <exception cref="LogConflictException">The leader's log and this one contradict each other.</exception>
    public void Step(Message message)
    {
        if (message.Term > long.MaxValue || message.Snapshot?.Id.Index > long.MaxValue)
        {
            return; // No cluster counts that far. Counting on from there would overflow, at every start.
        }

        if (_member.Abstention is { IsPolling: true } abstention)
        {
            if (abstention.Hear(message) is { } term)
            {
                _roles.BecomeFollower(term, MemberId.None);
            }

            return;
        }

        if (message.From == _member.Id || (message.Type.IsResponse() && !Configuration.Contains(message.From)))
        {
            return; // Misrouted, or from a removed member.
        }

        if (message is { Type: MessageType.Snapshot, IsForRepair: true, Snapshot: { } state })
        {
            TakeState(state, message.Term);
            return;
        }

        switch (TermRules.Decide(_member, message))
        {
            case TermAction.RaiseTerm:
                _roles.BecomeFollower(message.Term, message.Type.IsFromLeader() ? message.From : MemberId.None);
                Process(message);
                break;
            case TermAction.Process:
                Process(message);
                break;
            case TermAction.NotifyStaleLeader:
                _member.Outbox.SendAfterSync(_member.NewMessage(MessageType.AppendResponse, message.From));
                break;
            case TermAction.RejectVote:
                _voting.Reject(message);
                break;
            case TermAction.Ignore:
                break;
            default:
                throw new InvariantViolatedException("unknown term verdict");
        }
    }

    /// <summary>
    /// Appends a command to the log, or forwards it to the leader. Returns false if no leader is known or the leader currently accepts
    /// no proposals. The command was then dropped and can be proposed again.
    /// </summary>
    public bool Propose(ReadOnlyMemory<byte> data) => Propose(EntryType.Normal, data, ProposalTerm);

    /// <summary>
    /// Proposes a configuration change. Only one may be pending (thesis §4.1): the leader replaces a second one with an empty entry.
    /// </summary>
    public bool ProposeConfChange(ReadOnlyMemory<byte> data) => Propose(EntryType.ConfChange, data, ProposalTerm);

    /// <summary>
    /// Requests a read index for a linearizable read (thesis §6.4). The result arrives as a <see cref="ReadState"/>, or not at all if
    /// no leader is known or the leader steps down. Only members of the 3.4 dialect support it.
    /// </summary>
    /// <param name="context">Identifies the request in its result. Must not be empty.</param>
    public void ReadIndex(ReadOnlyMemory<byte> context)
    {
        if (_roles.Leadership is { } leadership)
        {
            leadership.ReadIndex(_member.Id, context);
        }
        else
        {
            _forwarder.ReadIndex(context);
        }
    }

    /// <summary>Returns a read index that needs no round of heartbeats, if this leader and the sender of a read are a majority.</summary>
    /// <param name="sender">The member at which the read began.</param>
    /// <param name="term">Its term after that.</param>
    public ulong? FindReadIndexWith(MemberId sender, ulong term) => term == Term ? _roles.Leadership?.FindReadIndexWith(sender) : null;

    /// <summary>
    /// Transfers leadership to a voter (thesis §3.10). Does nothing if <paramref name="target"/> is not a voter. In the 2.3 dialect,
    /// this must also be the leader, and the target must satisfy <see cref="CanTransferTo"/>.
    /// </summary>
    public void TransferLeadership(MemberId target)
    {
        if (_roles.Leadership is { } leadership)
        {
            leadership.TransferTo(target);
        }
        else if (_member.Config.Dialect == Dialect.Etcd34)
        {
            _forwarder.TransferTo(target);
        }
    }

    /// <summary>
    /// Whether this leader could transfer leadership to <paramref name="member"/>. It must be a voter, and in the 2.3 dialect a netcd,
    /// because etcd 2.3 does not understand the request. A netcd is recognized by echoing the heartbeat context.
    /// </summary>
    public bool CanTransferTo(MemberId member) => _roles.Leadership is { } leadership && leadership.CanTransferTo(member);

    /// <summary>Gives up the leadership without a successor. The others elect one after their timeout.</summary>
    public void StepDown()
    {
        if (Role == RaftRole.Leader)
        {
            _roles.BecomeFollower(Term, MemberId.None);
        }
    }

    /// <summary>
    /// Stops applying, and asks a member for a snapshot that replaces a damaged state machine. This member goes on voting and
    /// acknowledging, since its log is intact. Does nothing on a leader, or while a snapshot is being installed.
    /// </summary>
    public void AwaitState(MemberId source)
    {
        if (Role == RaftRole.Leader || (IsRestoring && !AwaitsState))
        {
            return;
        }

        if (Role != RaftRole.Follower)
        {
            _roles.BecomeFollower(Term, MemberId.None);
        }

        _member.Log.Wait = StateWait.ForSnapshot;
        _member.Outbox.Send(_member.NewMessage(MessageType.HeartbeatResponse, source) with
        {
            IsForRepair = true,
            Previous = new EntryId(Term: 0, Math.Max(AppliedIndex, Compacted.Index)),
        });
    }

    /// <summary>Goes on with the damaged state machine, if there is one and no snapshot has come.</summary>
    public void StopAwaitingState()
    {
        if (AwaitsState && AppliedIndex >= Compacted.Index)
        {
            _member.Log.Wait = StateWait.None;
        }
    }

    /// <summary>Reports that a message to <paramref name="member"/> was lost.</summary>
    public void ReportUnreachable(MemberId member) => _roles.Leadership?.ReportUnreachable(member);

    /// <summary>
    /// Reports that the connections to the leader broke. If it stays silent for an election timeout, the followers campaign at once in
    /// a fixed order, instead of after a randomized timeout.
    /// </summary>
    public void ReportLeaderDisconnected()
    {
        if (Role == RaftRole.Follower && Leader != MemberId.None)
        {
            // The others may have heard from the leader one tick later, and do not vote before their own timeout.
            _member.Timer.OverrideTimeout(_member.Config.ElectionTicks + 2 + CampaignDelayTicks);
        }
    }

    /// <summary>
    /// Reports that the leader's process seems to have exited, or that it was removed. Until the leader is heard from again, this follower
    /// grants votes, and it starts a pre-vote after a missed heartbeat. Does nothing in the 2.3 dialect, which has no pre-vote.
    /// </summary>
    public void SuspectLeader()
    {
        if (Role == RaftRole.Follower && Leader != MemberId.None && _member.Config.CheckQuorum)
        {
            _member.Timer.SuspectLeader(2 + CampaignDelayTicks); // Two ticks span at least one heartbeat interval.
        }
    }

    /// <summary>Reports the result of sending a snapshot.</summary>
    public void ReportSnapshot(MemberId member, bool isReceived) =>
        _roles.Leadership?.ReportSnapshot(member, isReceived);

    /// <summary>Returns the progress of the other members, sorted by ID. Empty unless this member is the leader.</summary>
    public IReadOnlyList<MemberProgress> Progress() =>
    [
        .. (_roles.Leadership?.Followers ?? []).Select(static follower => new MemberProgress(
            follower.Id,
            follower.Match,
            follower.Next,
            follower.State,
            follower.IsLearner,
            follower.IsRecentlyActive)
        {
            AvoidsLeadership = follower.AvoidsLeadership,
            CannotWrite = follower.CannotWrite,
            SilentTicks = follower.SilentTicks,
        }),
    ];

    /// <summary>
    /// Applies a committed configuration change. Call it when the entry is applied. Pass null if the change was rejected, so that the
    /// next one can still be proposed.
    /// </summary>
    public void ApplyConfChange(ConfChange? change)
    {
        if (change is not null)
        {
            _member.Configuration = Configuration.With(change);
            _roles.Leadership?.Reconfigure();
        }
    }

    /// <summary>Takes all work. The last Ready must have been advanced, or its entries would be applied twice.</summary>
    public Ready TakeReady()
    {
        Invariant.Holds(!_member.IsApplying);
        var (messages, logReads, write, readStates) = CollectOutgoing();
        _member.IsApplying = true;
        return new Ready
        {
            Messages = messages,
            LogReads = logReads,
            Write = write,
            Snapshot = _member.Writes.TakeSnapshotToRestore(),
            Committed = _member.Log.Applicable(),
            ReadStates = readStates,
        };
    }

    /// <summary>Reports that this process has applied an entry of its own, and so all that any earlier process has.</summary>
    public void OnCaughtUp() => _member.HasCaughtUp = true;

    /// <summary>Call it before each batch of input while a Ready is being applied. A read may then get a second, lower index.</summary>
    /// <param name="hiddenIndex">The entry that is being applied, if no client can see any of it; otherwise 0.</param>
    public void OnLongEntry(ulong hiddenIndex)
    {
        Invariant.Holds(_member.IsApplying);
        _member.HiddenIndex = hiddenIndex;
    }

    /// <summary>Takes what may leave while a Ready is being applied: nothing to apply, and no snapshot to send.</summary>
    public Outgoing TakeOutgoing()
    {
        Invariant.Holds(_member.IsApplying);
        var outgoing = CollectOutgoing();
        Invariant.Holds(outgoing.Messages.All(static message => message.Type != MessageType.Snapshot));
        return outgoing;
    }

    /// <summary>Reports that the snapshot and the entries of <paramref name="ready"/> were applied.</summary>
    public void Advance(Ready ready)
    {
        Invariant.Holds(_member.IsApplying);
        _member.IsApplying = false;
        _member.HiddenIndex = 0;
        if (ready.Snapshot is { } restored)
        {
            _member.Log.AppliedTo(restored.Id);
            _member.Log.Wait = StateWait.None;
        }

        if (ready.Committed.Count > 0)
        {
            _member.Log.AppliedTo(ready.Committed[^1].Id);
        }
    }

    /// <summary>Like <see cref="Advance"/> if only the first entries were applied. The others come again after the next tick.</summary>
    public void AdvancePartly(Ready ready, int appliedCount)
    {
        Advance(ready with { Committed = [.. ready.Committed.Take(appliedCount)] });
        _member.Log.IsPostponed = true;
    }

    /// <summary>Reports that a write is in the file, where it survives a kill. What it commits may now be applied.</summary>
    public void OnWritten(LogWrite write) => _member.Writes.OnWritten(write);

    /// <summary>
    /// Reports that a write and all before it survive a power cut. What promises them may now be sent, and a leader counts its copy.
    /// </summary>
    public void OnSynced(LogWrite write)
    {
        _member.Writes.OnSynced(write);
        _member.Outbox.OnSynced(write.Number, Term);
        _roles.Leadership?.TryCommit();
    }

    /// <summary>The total data size of the entries in memory.</summary>
    public long LogBytes => _member.Log.Bytes;

    /// <summary>Returns the lowest compaction index that leaves at most the given bytes in memory. Never past the applied index.</summary>
    public ulong CompactionIndexFor(long bytesMax) => _member.Log.CompactionIndexFor(bytesMax);

    /// <summary>Discards the entries up to <paramref name="index"/>, which must be applied.</summary>
    public void CompactTo(ulong index) => _member.Log.CompactTo(index);

    /// <summary>Like <see cref="CompactTo"/>, and none of those entries is read from the disk for a follower either.</summary>
    public void DiscardThrough(ulong index)
    {
        _member.Log.CompactTo(index);
        _member.Log.OnDisk.RaiseFloor(index);
    }

    /// <summary>Sets how many bytes of entries a follower may lack, and still get them from the disk. At first, none.</summary>
    public void LimitCatchUp(long bytesMax) => _member.Log.LimitCatchUp(bytesMax);

    /// <summary>Describes the applied entries after an index that a follower may get from the disk, for the next start.</summary>
    public IReadOnlyList<LogRun> ListRuns(ulong after) => _member.Log.ListRuns(after);

    /// <summary>Reports the entries of a read, or none if it has failed. A follower that lacks them then gets a snapshot.</summary>
    public void OnLogRead(LogRead read, IReadOnlyList<Entry> entries)
    {
        if (entries.Count == 0)
        {
            DiscardThrough(read.First.Index);
        }

        _roles.Leadership?.OnLogRead(read.To, entries);
    }

    private int CampaignDelayTicks => _member.CampaignDelayTicks() + _member.Config.AvoidanceTicks;

    private ulong ProposalTerm => BindsProposalsToTerm ? Term : 0;

    private Outgoing CollectOutgoing()
    {
        _roles.Leadership?.Send();
        _forwarder.SendProposals();
        var writes = _member.Writes;
        var write = writes.Take(HardState);
        long? unsyncedWrite = writes.LastSynced < writes.LastToSync ? writes.LastToSync : null;
        var messages = _member.Outbox.Take(unsyncedWrite, writes.IsTermSynced(HardState));
        return new Outgoing(messages, _roles.Leadership?.TakeLogReads() ?? [], write, _member.ReadStates.Take());
    }

    private void TakeState(SnapshotMetadata state, ulong term)
    {
        if (!AwaitsState)
        {
            return;
        }

        if (term > Term)
        {
            _roles.BecomeFollower(term, MemberId.None); // A leader of an earlier term may lack what the snapshot has.
        }

        _follower.TakeState(state);
    }

    private void Process(Message message)
    {
        switch (message.Type)
        {
            case MessageType.Propose when message.Term == 0 || (message.Term == Term && Role == RaftRole.Leader):
                foreach (var entry in message.Entries)
                {
                    Propose(entry.Type, entry.Data, message.Term);
                }

                break;
            case MessageType.Append when _roles.TryFollow(message.From):
                _follower.HandleAppend(message);
                break;
            case MessageType.Heartbeat when _roles.TryFollow(message.From):
                _follower.HandleHeartbeat(message);
                break;
            case MessageType.Snapshot when _roles.TryFollow(message.From):
                _follower.InstallSnapshot(message);
                break;
            case MessageType.Vote or MessageType.PreVote:
                _voting.HandleRequest(message);
                break;
            case MessageType.VoteResponse or MessageType.PreVoteResponse:
                _roles.CountVote(message);
                break;
            case MessageType.AppendResponse:
                _roles.Leadership?.HandleAppendResponse(message);
                break;
            case MessageType.HeartbeatResponse:
                _roles.Leadership?.HandleHeartbeatResponse(message);
                break;
            case MessageType.ReadIndex when message.Entries is [var request]:
                _roles.Leadership?.ReadIndex(message.From, request.Data);
                break;
            case MessageType.ReadIndexResponse when message.Entries is [var echoed]:
                _member.ReadStates.Add(new ReadState(message.Previous.Index, echoed.Data));
                break;
            case MessageType.TransferLeader:
                _roles.Leadership?.TransferTo(message.From);
                break;
            case MessageType.TimeoutNow:
                _roles.HandleTimeoutNow();
                break;
            default:
                break; // Local, from a future version, or a proposal that has missed its term.
        }
    }

    private bool Propose(EntryType type, ReadOnlyMemory<byte> data, ulong term)
    {
        if (_roles.Leadership is { } leadership)
        {
            return leadership.TryPropose(type, data);
        }

        if (Leader == MemberId.None)
        {
            return false;
        }

        _forwarder.Propose(type, data, term);
        return true;
    }
}
