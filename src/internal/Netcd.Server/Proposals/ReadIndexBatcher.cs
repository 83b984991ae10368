using System.Buffers.Binary;
using Netcd.Raft;
using Netcd.Raft.ReadIndex;
using Netcd.Server.Counters;
using Netcd.Server.Entries;

namespace Netcd.Server.Proposals;

/// <summary>
/// Batches linearizable reads with the read index protocol (thesis §6.4). The leader returns an index once a majority confirms its
/// leadership, and the reads are served when that index is applied locally. Driver thread only.
/// </summary>
/// <remarks>
/// One request serves all waiting readers. Readers that arrive while it is in flight wait for the next one, since its index could
/// predate them. A leader that does not respond may not support read index (etcd 2.3). Then one entry goes through the log for all
/// readers.
/// <para>Each request has a unique ID, even on a retry. An etcd leader that gets the same ID twice may count late acknowledgements for
/// a newer request, and give all waiting readers a stale index (etcd#20418).</para>
/// </remarks>
/// <param name="node">The Raft node.</param>
/// <param name="pending">The readers, by request ID.</param>
/// <param name="requestIds">Generates request IDs that are unique across members.</param>
/// <param name="fallbackTicks">How long to wait for the leader before falling back to the log.</param>
/// <param name="startsWithLogFallback">Whether to assume that a new leader lacks read index until it responds.</param>
/// <param name="mayUseLog">Whether no member can be an etcd 3.6, which panics at the fallback entry.</param>
/// <param name="delays">Counts slow and failed requests.</param>
internal sealed class ReadIndexBatcher(
    RaftNode node, PendingProposals pending, RequestIdSequence requestIds, int fallbackTicks, bool startsWithLogFallback,
    Func<bool> mayUseLog, DelayCounters delays)
{
    private List<ulong> _waiting = [];
    private List<ulong> _batch = []; // The readers of the round in flight.
    private readonly HashSet<ulong> _roundRequestIds = []; // The requests sent for the round in flight.
    private ulong? _readIndex;
    private (ulong Term, MemberId Leader) _requestedFrom;
    private int _ticksWaited;
    private bool _usesLogFallback;
    private bool _mayProbe = true; // During the fallback, read index is tried at most once per tick.

    /// <summary>Queues a reader for the next round.</summary>
    public void Add(ulong reader) => _waiting.Add(reader);

    /// <summary>Handles read index results. Duplicates are harmless.</summary>
    public void OnReadStates(IReadOnlyList<ReadState> states)
    {
        foreach (var state in states)
        {
            _usesLogFallback = false;
            if (BinaryPrimitives.TryReadUInt64BigEndian(state.Context.Span, out var requestId) && _roundRequestIds.Contains(requestId))
            {
                _readIndex ??= state.Index; // Each request of the round was sent after its readers arrived.
            }
        }
    }

    /// <summary>Handles a fallback entry that is being applied, which implies that all earlier entries are applied.</summary>
    public void OnEntryApplied(ulong requestId)
    {
        if (_roundRequestIds.Contains(requestId))
        {
            CompleteRound();
        }
    }

    /// <summary>Completes or starts a round after the last iteration's progress. Raft may have new work afterwards.</summary>
    public void Advance()
    {
        if (_readIndex <= node.AppliedIndex)
        {
            CompleteRound();
        }

        if (node.Leader == MemberId.None)
        {
            return;
        }

        if (!IsInFlight && _waiting.Count > 0)
        {
            StartRound();
        }
        else if (IsAwaitingIndex && _requestedFrom != (node.Term, node.Leader))
        {
            delays.CountFailedReadIndex();
            SendRequest();
        }
    }

    /// <summary>Counts one tick, and retries a request that has no response.</summary>
    public void Tick()
    {
        _mayProbe = true;
        _waiting.RemoveAll(IsAbandoned);
        if (!IsAwaitingIndex)
        {
            return;
        }

        if (_batch.TrueForAll(IsAbandoned))
        {
            CompleteRound();
        }
        else if (node.Leader != MemberId.None && ++_ticksWaited >= fallbackTicks)
        {
            delays.CountSlowReadIndex();
            (_usesLogFallback, _ticksWaited) = (mayUseLog(), 0);
            SendRequest();
        }
        else if (node.Leader != MemberId.None && !_usesLogFallback && _ticksWaited > 1)
        {
            SendRequest();
        }
    }

    private bool IsInFlight => _roundRequestIds.Count > 0;

    private bool IsAwaitingIndex => IsInFlight && _readIndex is null;

    private bool IsAbandoned(ulong reader) => !pending.IsWaiting(reader);

    private void StartRound()
    {
        (_batch, _waiting) = (_waiting, _batch);
        SendRequest();
    }

    /// <summary>Sends a request for the current round, possibly as a retry.</summary>
    private void SendRequest()
    {
        if (_requestedFrom != (node.Term, node.Leader))
        {
            _requestedFrom = (node.Term, node.Leader);
            (_usesLogFallback, _ticksWaited) = (startsWithLogFallback, 0);
        }

        var requestId = requestIds.Next();
        _roundRequestIds.Add(requestId);
        if (!_usesLogFallback || _mayProbe)
        {
            _mayProbe = false;
            var context = new byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64BigEndian(context, requestId);
            node.ReadIndex(context);
        }

        if (_usesLogFallback)
        {
            node.Propose(V2CommandCodec.Encode(new V2Command { RequestId = requestId, Method = V2Method.QuorumGet }));
        }
    }

    private void CompleteRound()
    {
        foreach (var reader in _batch)
        {
            pending.Complete(reader, ProposalResult.Done);
        }

        _batch.Clear();
        _roundRequestIds.Clear();
        (_readIndex, _ticksWaited) = (null, 0);
    }
}
