using System.Buffers.Binary;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Progress;
using Netcd.Raft.Roles;

namespace Netcd.Raft.ReadIndex;

/// <summary>
/// Read index requests that wait for the leader to confirm its leadership: a majority must acknowledge heartbeats sent after the
/// request arrived (thesis §6.4).
/// </summary>
/// <remarks>
/// Heartbeats carry a round number as their context. One round confirms all earlier reads. A voter's request is its acknowledgement
/// for its own read, so among three voters it needs no round.
/// </remarks>
internal sealed class PendingReads(RaftNodeState member, ProgressTracker followers)
{
    /// <summary>The limit on pending reads. Further ones are dropped, and their clients time out.</summary>
    private const int ReadsMax = 4096;

    /// <summary>The maximum size of a read's context in bytes. etcd uses 8.</summary>
    private const int ContextBytesMax = 1024;

    private const ulong EveryRound = ulong.MaxValue; // The leader implicitly acknowledges every round.

    private readonly Queue<IndexRequest> _reads = [];
    private readonly List<IndexRequest> _postponed = [];
    private ulong _round;

    /// <summary>The reads that may get a second, lower index.</summary>
    public EarlyReads Early { get; } = new(member, followers);

    private bool HasCommittedInTerm => member.Log.TermAt(member.Log.Committed) == member.Term;

    public ulong? FindIndexWith(MemberId sender) => IsQuorumWith(sender) && HasCommittedInTerm ? member.Log.Committed : null;

    /// <summary>Adds a read. Returns true if it needs a new round of heartbeats.</summary>
    public bool Request(MemberId from, ReadOnlyMemory<byte> context)
    {
        if (_reads.Count + _postponed.Count >= ReadsMax || context.Length > ContextBytesMax)
        {
            return false;
        }

        if (!HasCommittedInTerm)
        {
            // The leader knows what earlier leaders committed only once an entry of its own term is committed (Raft §8).
            _postponed.Add(new IndexRequest(from, context, Index: 0, Round: 0));
            return false;
        }

        var read = new IndexRequest(from, context, member.Log.Committed, _round + 1);
        var mayBeEarly = Early.TryAdd(read);
        if (IsQuorumWith(from))
        {
            Respond(read);
            return mayBeEarly;
        }

        _reads.Enqueue(read);
        Release();
        return mayBeEarly || _reads.Count > 0;
    }

    /// <summary>
    /// Retries the postponed reads after an entry of this term is committed. Returns true if a new round of heartbeats is needed.
    /// </summary>
    public bool RequestPostponed()
    {
        var isRoundDue = false;
        var postponed = _postponed.ToArray();
        _postponed.Clear();
        foreach (var read in postponed)
        {
            isRoundDue |= Request(read.From, read.Context);
        }

        return isRoundDue;
    }

    /// <summary>Starts a round and returns its heartbeat context, which is empty if no read is pending.</summary>
    public ReadOnlyMemory<byte> BeginRound()
    {
        _round++;
        if (_reads.Count == 0 && Early.AskedIndex == 0)
        {
            return ReadOnlyMemory<byte>.Empty;
        }

        var context = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(context, _round);
        return context;
    }

    /// <summary>Records a follower's heartbeat response.</summary>
    public void RecordAck(FollowerProgress follower, Message response)
    {
        if (BinaryPrimitives.TryReadUInt64BigEndian(response.Context.Span, out var round) && round <= _round)
        {
            follower.AckedRound = Math.Max(follower.AckedRound, round);
            Release();
            Early.RecordAck(follower, round, response.Previous.Index);
            while (Early.TakeConfirmed() is { } read)
            {
                Respond(read);
            }
        }
    }

    /// <summary>Completes the reads whose round a majority has acknowledged.</summary>
    public void Release()
    {
        if (_reads.Count == 0)
        {
            return;
        }

        var ackedRound = followers.ReachedByQuorum(static follower => follower.AckedRound, own: EveryRound);
        while (_reads.TryPeek(out var read) && read.Round <= ackedRound)
        {
            _reads.Dequeue();
            Respond(read);
        }
    }

    /// <summary>
    /// Whether this leader and the sender of a request are a majority. The sender took this member for the leader after its read had
    /// begun, so neither of them had voted in a later term by then.
    /// </summary>
    private bool IsQuorumWith(MemberId sender) => sender != member.Id && member.Configuration.Quorum <= 2
        && member.Configuration.IsVoter(sender) && member.Configuration.IsVoter(member.Id);

    private void Respond(IndexRequest read)
    {
        if (read.From == member.Id)
        {
            member.ReadStates.Add(new ReadState(read.Index, read.Context));
            return;
        }

        member.Outbox.Send(member.NewMessage(MessageType.ReadIndexResponse, read.From) with
        {
            Previous = new EntryId(Term: 0, read.Index),
            Entries = [LeaderForwarder.NewEntry(EntryType.Normal, read.Context)],
        });
    }
}
