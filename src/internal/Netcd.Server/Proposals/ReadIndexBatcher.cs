using System.Buffers.Binary;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Raft.ReadIndex;
using Netcd.Server.Counters;
using Netcd.Server.Entries;

namespace Netcd.Server.Proposals;

/// <summary>
/// Batches linearizable reads with the read index protocol (thesis §6.4). The leader returns an index once a majority confirms its
/// leadership, and the reads are served when that index is applied locally. Driver thread only.
/// </summary>
/// <remarks>
/// The readers of one iteration share a request, which is sent at once. Its response also serves all earlier readers, but no later one,
/// since its index could predate them. A leader that does not respond may not support read index (etcd 2.3). Then one entry goes through
/// the log for all readers.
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
    /// <summary>With so many requests in flight, further readers share the next. One of them is about to return.</summary>
    private const int RequestsInFlightMax = 32;

    /// <summary>A byte after the request ID marks a request that no client waits for. Any leader echoes the context unread.</summary>
    private const int BackgroundContextBytes = sizeof(ulong) + 1;

    /// <summary>A request may have reached the leader before that began the long entry. It is repeated after so many slices.</summary>
    private const int RetrySlices = 10;

    private readonly List<Request> _requests = []; // Oldest first. Those that have their index precede those that do not.
    private List<PendingRead> _waiting = [];
    private (ulong Term, MemberId Leader) _requestedFrom;
    private int _inFlightCount;
    private int _ticksWaited; // Since the last response.
    private int _slicesSinceRequest;
    private bool _isBackground; // Whether all readers that wait or are in flight are.
    private bool _usesLogFallback;
    private bool _mayProbe = true; // During the fallback, read index is tried at most once per tick.

    /// <summary>Queues a reader for the next request, unless its sender has confirmed this leader.</summary>
    public void Add(PendingRead reader)
    {
        if (node.FindReadIndexWith(reader.Sender.Id, reader.Sender.Term) is { } index)
        {
            _requests.Insert(_requests.Count - _inFlightCount, new Request(requestIds.Next(), [reader]) { Index = index });
            return;
        }

        _isBackground = reader.Kind == ReadKind.Background && (_isBackground || (_waiting.Count == 0 && _inFlightCount == 0));
        _waiting.Add(reader);
    }

    /// <summary>Whether no client waits for a follower's request.</summary>
    public static bool IsBackground(Message request) => request.Entries is [{ Data.Length: BackgroundContextBytes }];

    /// <summary>Handles read index results. Duplicates are harmless.</summary>
    public void OnReadStates(IReadOnlyList<ReadState> states)
    {
        foreach (var state in states)
        {
            _usesLogFallback = false;
            if (BinaryPrimitives.TryReadUInt64BigEndian(state.Context.Span, out var requestId))
            {
                Resolve(requestId, state.Index);
            }
        }
    }

    /// <summary>Handles a fallback entry that is being applied, which implies that all earlier entries are applied.</summary>
    public void OnEntryApplied(ulong requestId) => Resolve(requestId, index: 0);

    /// <summary>Completes readers and sends a request after the last iteration's progress. Raft may have new work afterwards.</summary>
    public void Advance()
    {
        while (_requests is [var oldest, ..] && oldest.Index <= node.AppliedIndex)
        {
            _requests.RemoveAt(0);
            foreach (var reader in oldest.Readers)
            {
                pending.Complete(reader.RequestId, ProposalResult.Done);
            }
        }

        if (node.Leader == MemberId.None)
        {
            return;
        }

        if (_inFlightCount > 0 && _requestedFrom != (node.Term, node.Leader))
        {
            delays.CountFailedReadIndex();
            SendRequest();
        }
        else if (_waiting.Count > 0 && _inFlightCount < (_usesLogFallback ? 1 : RequestsInFlightMax))
        {
            SendRequest();
        }
    }

    /// <summary>Within a long entry: completes the readers that need not wait for it.</summary>
    /// <param name="hiddenIndex">The entry, if the store still shows the state before it; otherwise 0.</param>
    /// <param name="areCurrent">Whether the store has all changes to some leases up to an index.</param>
    public void CompleteEarly(ulong hiddenIndex, Func<long[], ulong, bool> areCurrent)
    {
        var hasClients = false;
        foreach (var request in _requests)
        {
            for (var i = request.Readers.Count - 1; i >= 0; i--)
            {
                var reader = request.Readers[i];
                if (IsDue(reader, request))
                {
                    request.Readers.RemoveAt(i);
                    pending.Complete(reader.RequestId, ProposalResult.Done);
                }
                else
                {
                    hasClients |= reader.Kind == ReadKind.Client;
                }
            }
        }

        // A later request without readers stays: its second response serves those before it.
        while (_requests is [{ Index: not null, Readers: [] }, ..])
        {
            _requests.RemoveAt(0);
        }

        if (hasClients && hiddenIndex != 0 && ++_slicesSinceRequest >= RetrySlices && !_usesLogFallback && node.Leader != MemberId.None)
        {
            SendRequest();
        }

        bool IsDue(PendingRead reader, Request request) => reader.Kind == ReadKind.Renewal
            ? request.Index is { } index && areCurrent(reader.RenewedLeases, index)
            : reader.Kind == ReadKind.Client && request.LowestIndex < hiddenIndex;
    }

    /// <summary>Counts one tick, and retries if no request has a response.</summary>
    public void Tick()
    {
        _mayProbe = true;
        _waiting.RemoveAll(IsAbandoned);
        while (_requests is [var oldest, ..] && oldest.Readers.TrueForAll(IsAbandoned))
        {
            _requests.RemoveAt(0);
            _inFlightCount -= oldest.Index is null ? 1 : 0;
        }

        if (_inFlightCount == 0 || node.Leader == MemberId.None)
        {
            return;
        }

        if (++_ticksWaited >= fallbackTicks)
        {
            delays.CountSlowReadIndex();
            _usesLogFallback = mayUseLog();
            _ticksWaited = 0;
            SendRequest();
        }
        else if (!_usesLogFallback && _ticksWaited > 1)
        {
            SendRequest();
        }
    }

    private bool IsAbandoned(PendingRead reader) => !pending.IsAwaited(reader.RequestId);

    /// <summary>Gives an index to a request and to all before it: it was sent after their readers had arrived.</summary>
    private void Resolve(ulong requestId, ulong index)
    {
        var last = _requests.Count - 1;
        while (last >= 0 && _requests[last].Id != requestId)
        {
            last--;
        }

        for (var i = last; i >= 0 && index < _requests[i].LowestIndex; i--)
        {
            _requests[i].LowestIndex = index;
        }

        for (var i = _requests.Count - _inFlightCount; i <= last; i++)
        {
            _requests[i].Index = index;
            _inFlightCount--;
            _ticksWaited = 0;
        }
    }

    /// <summary>Sends a request for the waiting readers. It is also a retry for all that are in flight.</summary>
    private void SendRequest()
    {
        if (_requestedFrom != (node.Term, node.Leader))
        {
            _requestedFrom = (node.Term, node.Leader);
            _usesLogFallback = startsWithLogFallback;
            _ticksWaited = 0;
        }

        if (_inFlightCount++ == 0)
        {
            _ticksWaited = 0;
        }

        var requestId = requestIds.Next();
        _requests.Add(new Request(requestId, _waiting));
        _waiting = [];
        _slicesSinceRequest = 0;
        if (!_usesLogFallback || _mayProbe)
        {
            _mayProbe = false;
            var context = new byte[_isBackground ? BackgroundContextBytes : sizeof(ulong)];
            BinaryPrimitives.WriteUInt64BigEndian(context, requestId);
            node.ReadIndex(context);
        }

        if (_usesLogFallback)
        {
            node.Propose(V2CommandCodec.Encode(new V2Command { RequestId = requestId, Method = V2Method.QuorumGet }));
        }
    }

    private sealed record Request(ulong Id, List<PendingRead> Readers)
    {
        /// <summary>The readers may go on once this index is applied. Null while the request is in flight.</summary>
        public ulong? Index { get; set; }

        /// <summary>The lowest index of all responses. During a long entry, a second one may name the entry before it.</summary>
        public ulong LowestIndex { get; set; } = ulong.MaxValue;
    }
}
