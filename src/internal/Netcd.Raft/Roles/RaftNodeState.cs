using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;
using Netcd.Raft.ReadIndex;

namespace Netcd.Raft.Roles;

/// <summary>The Raft state and outbox that all roles share.</summary>
internal sealed class RaftNodeState
{
    public RaftNodeState(RaftConfig config, PersistedRaftState state)
    {
        Config = config;
        Log = new RaftLog(state.Snapshot, state.Entries);
        Timer = new ElectionTimer(config.ElectionTicks, config.AvoidanceTicks, config.Seed, config.Dialect);
        Configuration = state.Configuration;
        if (!state.HardState.IsEmpty)
        {
            Invariant.Holds(state.HardState.Commit >= Log.Committed);
            Log.CommitTo(state.HardState.Commit);
            (Term, Vote) = (state.HardState.Term, state.HardState.Vote);
        }

        Log.CommitWrittenTo(Log.Committed);
        Log.RecoverOnDisk(state.Runs);
        Writes = new WriteTracker(Log, HardState);
        Abstention = state.PolledVoters.Count > 0 ? new Abstention(this, state.PolledVoters) : null;
        if (state.LacksState)
        {
            Log.LoseState();
        }
    }

    public RaftConfig Config { get; }

    /// <inheritdoc cref="RaftNode.IsUnfitToLead"/>
    public bool IsUnfitToLead { get; set; }

    /// <inheritdoc cref="RaftNode.CannotWrite"/>
    public bool CannotWrite { get; set; }

    public RaftLog Log { get; }

    public WriteTracker Writes { get; }

    public ElectionTimer Timer { get; }

    public Outbox Outbox { get; } = new();

    public ReadStateQueue ReadStates { get; } = new();

    public Configuration Configuration { get; set; }

    /// <summary>Null unless this member has lost a log.</summary>
    public Abstention? Abstention { get; }

    public bool Abstains => Abstention is { IsOver: false };

    /// <inheritdoc cref="RaftNode.History"/>
    public HistoryId? History { get; set; }

    /// <inheritdoc cref="RaftNode.NeedsSnapshot"/>
    public bool NeedsSnapshot { get; set; }

    public MemberId Id => Config.Id;

    public RaftRole Role { get; private set; }

    public ulong Term { get; private set; }

    public MemberId Vote { get; private set; }

    public MemberId Leader { get; private set; }

    /// <summary>Whether the leader of this term has said that it takes proposals with a term.</summary>
    public bool LeaderChecksProposalTerms { get; set; }

    /// <summary>Whether a Ready is taken and not yet advanced. The state machine may then be between two entries' states.</summary>
    public bool IsApplying { get; set; }

    /// <summary>The long entry that is being applied, if no client can see any of it; otherwise 0.</summary>
    public ulong HiddenIndex { get; set; }

    /// <summary>Whether this process has applied all that earlier ones may have. A power cut can take the commit index back.</summary>
    public bool HasCaughtUp { get; set; }

    public HardState HardState => new(Term, Vote, Log.Committed);

    /// <summary>Whether it is certain that no client has seen an entry, or a later one, at this member.</summary>
    public bool HasYetToShow(ulong index) => HasCaughtUp && (IsApplying ? HiddenIndex != 0 && HiddenIndex <= index : Log.Applied < index);

    /// <summary>Changes the role and draws a new election timeout. A new term starts without a vote (Raft §5.2).</summary>
    public void Become(RaftRole role, ulong term, MemberId leader)
    {
        Invariant.Holds(term >= Term);
        if (term > Term)
        {
            Vote = MemberId.None;
            LeaderChecksProposalTerms = false;
        }

        (Role, Term, Leader) = (role, term, leader);
        Timer.Restart();
    }

    public void VoteFor(MemberId candidate)
    {
        Invariant.Holds(Vote == MemberId.None || Vote == candidate);
        Vote = candidate;
    }

    /// <summary>
    /// The ticks that this member waits in an election that all members know is due. Staggering the candidates by ID avoids split
    /// votes.
    /// </summary>
    /// <param name="skipped">A member that cannot win, and is not waited for.</param>
    public int CampaignDelayTicks(MemberId skipped = default)
    {
        const int TicksApart = 2;
        var before = 0;
        foreach (var voter in Configuration.Voters)
        {
            before += voter.CompareTo(Id) < 0 && voter != Leader && voter != skipped ? 1 : 0;
        }

        return before * TicksApart;
    }

    /// <summary>Creates a message from this member in its current term.</summary>
    public Message NewMessage(MessageType type, MemberId to) => new() { Type = type, To = to, From = Id, Term = Term, History = History };
}
