using System.Diagnostics;
using Netcd.Platform;
using Netcd.Raft.Messages;
using Netcd.Server.Logging;

namespace Netcd.Server.Proposals;

/// <summary>The driver thread's work queue. Thread-safe, with multiple producers and one consumer.</summary>
internal sealed class DriverInbox
{
    /// <summary>The limit on queued proposals. Further ones are rejected (backpressure), so a stalled disk cannot exhaust memory.</summary>
    private const int ProposalsMax = 16 * 1024;

    /// <summary>The limit on queued reads. Further ones are rejected.</summary>
    private const int ReadersMax = 16 * 1024;

    /// <summary>The limit on queued peer messages. Further ones are dropped, and Raft resends them.</summary>
    private const int MessagesMax = 4096;

    /// <summary>The same limit for forwarded proposals. They have their own queue, so they cannot delay heartbeats.</summary>
    private const int ForwardedMax = 4096;

    private readonly Lock _gate = new();
    private InboxBatch _arriving = new();
    private InboxBatch _taken = new();
    private InboxBatch? _urgent;
    private Action? _signalNow;
    private long _tickIntervalMs; // 0 while the inbox generates no ticks.
    private long _nextTickMs;
    private bool _delaysSmallBatch;
    private int _isSignaled; // 1 from a signal until the driver next looks at the inbox.

    /// <summary>Called, outside any lock, when work may have arrived.</summary>
    public Action? OnWork { get; set; }

    public GuardCounters? Guards { get; init; }

    private bool AreProposalsDelayed => _delaysSmallBatch && _arriving.Proposals.IsSmall;

    /// <summary>Returns false if the queue is full.</summary>
    public bool TryPropose(Proposal command)
    {
        lock (_gate)
        {
            if (_arriving.Proposals.Commands.Count >= ProposalsMax)
            {
                Guards?.Report(Guard.QueueFull);
                return false;
            }

            _arriving.Proposals.Commands.Add(command);
            if (AreProposalsDelayed)
            {
                return true;
            }
        }

        Signal();
        return true;
    }

    /// <summary>Queues a linearizable read. Returns false if the queue is full.</summary>
    public bool TryRead(PendingRead reader)
    {
        lock (_gate)
        {
            if (_arriving.Readers.Count >= ReadersMax)
            {
                Guards?.Report(Guard.QueueFull);
                return false;
            }

            _arriving.Readers.Add(reader);
        }

        Signal();
        return true;
    }

    /// <summary>Queues a configuration change. These are rare, so there is no limit.</summary>
    public void ProposeConfChange(Proposal change)
    {
        lock (_gate)
        {
            _arriving.Proposals.ConfChanges.Add(change);
        }

        Signal();
    }

    /// <summary>Queues a message from another member. Returns false if it is dropped because the queue is full.</summary>
    public bool TryReceive(Message message)
    {
        lock (_gate)
        {
            var isForwarded = message.Type == MessageType.Propose;
            var queue = isForwarded ? _arriving.Proposals.Forwarded : _arriving.Messages;
            if (queue.Count >= (isForwarded ? ForwardedMax : MessagesMax))
            {
                Guards?.Report(Guard.QueueFull);
                return false;
            }

            queue.Add(message);
            if (isForwarded && AreProposalsDelayed)
            {
                return true;
            }
        }

        Signal();
        return true;
    }

    /// <summary>Signals a clock tick. Ticks that a busy driver misses are coalesced into one.</summary>
    public void Tick()
    {
        lock (_gate)
        {
            _arriving.Tick = true;
        }

        Signal();
    }

    /// <summary>
    /// Starts generating ticks from the system clock. The driver does this with its own timed wait; a timer would wake two more threads
    /// per tick.
    /// </summary>
    public void TickEvery(TimeSpan interval)
    {
        lock (_gate)
        {
            _tickIntervalMs = (long)interval.TotalMilliseconds;
            _nextTickMs = NowMs() + _tickIntervalMs;
        }

        Signal();
    }

    /// <summary>Runs <paramref name="call"/> on the driver thread. For rare events, such as a finished snapshot.</summary>
    public void Post(Action call)
    {
        lock (_gate)
        {
            _arriving.Calls.Add(call);
        }

        Signal();
    }

    /// <summary>Stops the driver after it has handled what is already queued.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _arriving.Stop = true;
        }

        Signal();
    }

    /// <summary>Whether any work is queued.</summary>
    /// <param name="withProposals">As in <see cref="TakeAll"/>.</param>
    public bool HasAny(bool withProposals)
    {
        lock (_gate)
        {
            _isSignaled = 0;
            return _arriving.HasWork(withProposals && !AreProposalsDelayed);
        }
    }

    /// <summary>Sets whether a small batch of proposals waits for other work. The driver calls <see cref="HasAny"/> afterwards.</summary>
    public void DelaySmallBatch(bool isOn)
    {
        lock (_gate)
        {
            _delaysSmallBatch = isOn;
        }
    }

    /// <summary>Generates a tick if one is due. Returns the milliseconds until the next, or <see cref="Timeout.Infinite"/>.</summary>
    public int PollTick()
    {
        lock (_gate)
        {
            return TickIfDue();
        }
    }

    /// <summary>Makes an idle driver look for work that is not in the inbox.</summary>
    public void Wake() => OnWork?.Invoke();

    /// <summary>Takes all queued work.</summary>
    /// <param name="withProposals">False while there is no leader. Proposals then stay queued until there is one.</param>
    /// <remarks>The caller owns the batch until the next call.</remarks>
    public InboxBatch TakeAll(bool withProposals)
    {
        lock (_gate)
        {
            TickIfDue();
            return Swap(withProposals);
        }
    }

    /// <summary>Like <see cref="TakeAll"/>, but returns null if there is more than messages, proposals and reads.</summary>
    public InboxBatch? TakeIfShort(bool withProposals)
    {
        lock (_gate)
        {
            return _arriving is { Tick: false, Stop: false, Calls: [] } ? Swap(withProposals) : null;
        }
    }

    /// <summary>Takes only reads and the messages that confirm them. The batch from <see cref="TakeAll"/> stays valid.</summary>
    /// <param name="withTick">Whether to take a tick too.</param>
    /// <remarks>The caller owns the batch until the next call.</remarks>
    public InboxBatch TakeUrgent(bool withTick)
    {
        var urgent = _urgent ??= new InboxBatch();
        urgent.Clear();
        lock (_gate)
        {
            TickIfDue();
            urgent.Tick = withTick && _arriving.Tick;
            _arriving.Tick &= !withTick;
            urgent.Readers.AddRange(_arriving.Readers);
            _arriving.Readers.Clear();
            urgent.Messages.AddRange(_arriving.Messages.FindAll(IsUrgent));
            _arriving.Messages.RemoveAll(IsUrgent);
            return urgent;
        }

        static bool IsUrgent(Message message) => !message.IsForRepair && message.Type
            is MessageType.Heartbeat or MessageType.HeartbeatResponse or MessageType.ReadIndex or MessageType.ReadIndexResponse;
    }

    /// <summary>Requeues proposals that cannot be made yet.</summary>
    public void Requeue(ProposalBatch proposals)
    {
        lock (_gate)
        {
            _arriving.Proposals.Prepend(proposals);
        }
    }

    /// <summary>Drops some of this member's queued proposals. Driver thread only.</summary>
    /// <param name="shouldDrop">Runs outside the lock, so it may complete a request.</param>
    public void DropProposals(Predicate<Proposal> shouldDrop)
    {
        ProposalBatch queued;
        lock (_gate)
        {
            (queued, _arriving.Proposals) = (_arriving.Proposals, new ProposalBatch());
        }

        queued.Commands.RemoveAll(shouldDrop);
        queued.ConfChanges.RemoveAll(shouldDrop);
        Requeue(queued);
    }

    private InboxBatch Swap(bool withProposals)
    {
        _taken.Clear();
        (_arriving, _taken) = (_taken, _arriving);
        if (!withProposals)
        {
            (_arriving.Proposals, _taken.Proposals) = (_taken.Proposals, _arriving.Proposals);
        }

        return _taken;
    }

    /// <summary>A thread with a run queue signals after its other items. Any other thread may signal meanwhile.</summary>
    private void Signal()
    {
        if (!RunQueue.TryPostLast(_signalNow ??= SignalNow))
        {
            SignalNow();
        }
    }

    private void SignalNow()
    {
        if (Interlocked.Exchange(ref _isSignaled, 1) == 0)
        {
            Wake();
        }
    }

    /// <summary>Generates a tick if one is due. Returns the milliseconds until the next tick.</summary>
    private int TickIfDue()
    {
        if (_tickIntervalMs == 0)
        {
            return Timeout.Infinite;
        }

        var nowMs = NowMs();
        var lateMs = nowMs - _nextTickMs;
        if (lateMs >= 0)
        {
            _arriving.Tick = true;
            _nextTickMs = (lateMs < _tickIntervalMs ? _nextTickMs : nowMs) + _tickIntervalMs;
        }

        return (int)(_nextTickMs - nowMs);
    }

    private static long NowMs() => Stopwatch.GetTimestamp() / (Stopwatch.Frequency / 1000);
}
