using Netcd.Server.Admission;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Proposals;

/// <summary>
/// Decides when a client's proposal enters the driver's inbox, so that a heavy client does not delay others. Thread-safe.
/// </summary>
/// <remarks>
/// The log is first come, first served, so a write waits for all that are in flight. While clients compete, those are limited to a
/// window, and the rest wait in a fair queue. Nothing is refused here, and without competition nothing waits.
/// </remarks>
/// <param name="inbox">Takes the proposals.</param>
/// <param name="pending">Their waiters, which time out here as anywhere.</param>
/// <param name="clients">Knows whether clients compete.</param>
/// <param name="periodTicks">The longest wait, and how long a busy connection is remembered.</param>
/// <param name="readSyncTime">Returns how long a sync of the WAL takes.</param>
/// <param name="time">Times the writes in flight.</param>
internal sealed class WriteScheduler(
    DriverInbox inbox, PendingProposals pending, ClientTable clients, int periodTicks, Func<TimeSpan> readSyncTime, TimeProvider time)
{
    /// <summary>Further urgent writes of a client in flight are a heavy client themselves, and take turns.</summary>
    internal const int UrgentWritesMax = 64;

    /// <summary>Other members' clients count as quiet if they send this many times less than those of this member write.</summary>
    private const int QuietFactor = 8;

    private readonly Lock _gate = new();
    private readonly ClientQueue<QueuedWrite> _queued = new();
    private readonly Queue<QueuedWrite> _byAge = new(); // The queued writes again, oldest first.
    private readonly WriteWindow _window = new();
    private long _inFlightCost;
    private long _unfinishedCost; // In flight or queued.
    private long _tick;
    private long _writesInTick;
    private long _foreignWritesSeen;
    private long _foreignReadsInTick;
    private long _queuedCount;
    private bool _queuedInTick;

    public long QueuedCount => Volatile.Read(ref _queuedCount);

    private bool HasRoom => !clients.Contention.IsActive || _window.HasRoom(_inFlightCost, _unfinishedCost);

    /// <summary>Posts a proposal now or later. Dispose of the result when its waiter has completed or given up.</summary>
    public Turn Submit(Proposal proposal, in Requester from)
    {
        if (from.Client is not { } client)
        {
            Post(proposal);
            return default;
        }

        var cost = Requester.RequestCost + proposal.Data.Length;
        ClientWrites writes;
        bool isUrgent;
        lock (_gate)
        {
            writes = client.Writes ??= new ClientWrites();
            if (writes.Add(from.Connection, cost, WriteWindow.FullCost, _tick, _tick + periodTicks))
            {
                clients.ReportContention();
            }

            _writesInTick++;
            _unfinishedCost += cost;
            isUrgent = !from.IsMetered && writes.UrgentCount < UrgentWritesMax;
            writes.UrgentCount += isUrgent ? 1 : 0;
            if (!isUrgent && writes.Count > 1 && (_queued.Count > 0 || !HasRoom)) // A client's only write never waits.
            {
                var queued = new QueuedWrite(proposal, cost, _tick + periodTicks);
                _queued.Enqueue(client, from.Connection, queued, cost);
                _byAge.Enqueue(queued);
                _queuedCount++;
                _queuedInTick = true;
                client.CountQueued();
                return new Turn(this, writes, from.Connection, cost, PostedAt: 0, queued, IsUrgent: false);
            }

            _inFlightCost += cost;
        }

        var turn = new Turn(this, writes, from.Connection, cost, time.GetTimestamp(), Queued: null, isUrgent);
        Post(proposal);
        return turn;
    }

    /// <summary>Counts a follower's request for a read index, which waits for the writes in flight. Driver thread.</summary>
    public void OnForeignRead() => _foreignReadsInTick++;

    /// <summary>Driver thread, at each tick.</summary>
    public void Tick()
    {
        clients.Tick();
        lock (_gate)
        {
            // Every member applies every write. So it sees without a message that its own heavy client delays a quiet client elsewhere.
            var foreignWrites = pending.ForeignResults - _foreignWritesSeen;
            _foreignWritesSeen += foreignWrites;
            if (foreignWrites + _foreignReadsInTick is > 0 and var foreign && foreign * QuietFactor < _writesInTick)
            {
                clients.ReportContention();
            }

            _window.Tick(clients.Contention.IsActive, isHolding: _queuedInTick || _queued.Count > 0, _inFlightCost, readSyncTime());
            _tick++;
            _queuedInTick = false;
            (_writesInTick, _foreignReadsInTick) = (0, 0);
            PostQueued();
            if (_queued.Count > 0)
            {
                clients.LogQueued(_queued.FindLongest());
            }
        }
    }

    private void End(in Turn turn)
    {
        var now = time.GetTimestamp();
        lock (_gate)
        {
            turn.Writes.Remove(turn.Connection, turn.Cost);
            turn.Writes.UrgentCount -= turn.IsUrgent ? 1 : 0;
            _unfinishedCost -= turn.Cost;
            if (turn.Queued is { IsWaiting: true } abandoned)
            {
                abandoned.IsWaiting = false;
                return;
            }

            _window.OnCompleted(time.GetElapsedTime(turn.Queued?.PostedAt ?? turn.PostedAt, now));
            _inFlightCost -= turn.Cost;
            PostQueued();
        }
    }

    /// <summary>Posts what fits the window, and what is overdue: then the disk is the bottleneck, and larger batches help.</summary>
    private void PostQueued()
    {
        while (_byAge.TryPeek(out var oldest) && (!oldest.IsWaiting || oldest.DueTick <= _tick))
        {
            Release(_byAge.Dequeue());
        }

        while (_queued.Count > 0 && (HasRoom || !_queued.Peek().IsWaiting) && _queued.TryDequeue(out var next))
        {
            Release(next);
        }
    }

    private void Release(QueuedWrite write)
    {
        if (write.IsWaiting)
        {
            (write.IsWaiting, write.PostedAt) = (false, time.GetTimestamp());
            _inFlightCost += write.Cost;
            Post(write.Proposal);
        }
    }

    private void Post(Proposal proposal)
    {
        if (!inbox.TryPropose(proposal))
        {
            pending.Complete(proposal.RequestId, ProposalResult.TooManyRequests);
        }
    }

    /// <summary>A write's place in the window or the queue. The default has none.</summary>
    internal readonly record struct Turn(
        WriteScheduler? Scheduler, ClientWrites Writes, int Connection, long Cost, long PostedAt, QueuedWrite? Queued, bool IsUrgent)
        : IDisposable
    {
        public void Dispose() => Scheduler?.End(this);
    }

    internal sealed record QueuedWrite(Proposal Proposal, long Cost, long DueTick)
    {
        public bool IsWaiting { get; set; } = true;

        public long PostedAt { get; set; }
    }
}
