using System.Runtime.InteropServices;

namespace Netcd.Agent;

/// <summary>Passes the revisions of a queue to a replica. It compares those that the replica has, and applies the others.</summary>
/// <param name="queue">The queue.</param>
/// <param name="replica">The replica.</param>
/// <param name="position">The revision before the first in the queue.</param>
internal sealed class QueueReader(ArrivalQueue queue, Replica replica, long position)
{
    private const long SegmentBytes = 4 * 1024 * 1024;

    private readonly Queue<Confirmation> _ahead = [];
    private readonly long _first = position + 1;

    public ArrivalQueue Queue => queue;

    /// <summary>The last revision that it has passed on.</summary>
    public long Position { get; private set; } = position;

    /// <summary>The newest read that has seen nothing beyond the replica; null until the overlap has been compared.</summary>
    public Confirmation? Confirmed { get; private set; }

    /// <summary>Reads until the queue is empty, the entries fill a segment, or a revision does not fit. It blocks.</summary>
    public QueueOutcome Read()
    {
        while (replica.EntryBytes < SegmentBytes)
        {
            if (queue.Take() is not { } arrival)
            {
                return QueueOutcome.Empty;
            }

            foreach (var read in arrival.Confirmations)
            {
                _ahead.Enqueue(read);
            }

            Confirm();
            for (var events = CollectionsMarshal.AsSpan(WatchMessage.Decode(arrival.Messages).Events); !events.IsEmpty;)
            {
                var count = CountRevision(events);
                if (Pass(events[..count], arrival) is { } fault)
                {
                    return fault;
                }

                events = events[count..];
                Position++;
                Confirm();
            }
        }

        return QueueOutcome.Full;
    }

    private static int CountRevision(ReadOnlySpan<EtcdEvent> events)
    {
        var revision = events[0].Fields.ModRevision;
        var count = 1;
        while (count < events.Length && events[count].Fields.ModRevision == revision)
        {
            count++;
        }

        return count;
    }

    private QueueOutcome? Pass(ReadOnlySpan<EtcdEvent> events, Arrival arrival)
    {
        var revision = events[0].Fields.ModRevision;
        return revision != Position + 1 ? QueueOutcome.Skipped
            : revision > replica.Revision ? replica.TryApply(events, arrival.Ttls, arrival.Time) ? null : QueueOutcome.Differs
            : replica.Has(revision, events) ? null
            : revision == _first ? QueueOutcome.Skipped
            : QueueOutcome.OtherHistory;
    }

    private void Confirm()
    {
        while (Position == replica.Revision && _ahead.TryPeek(out var read) && read.Revision <= Position)
        {
            Confirmed = _ahead.Dequeue();
            replica.Confirm(read);
        }
    }
}

internal enum QueueOutcome
{
    Empty,

    /// <summary>The entries fill a segment, and more may be waiting.</summary>
    Full,

    /// <summary>The watch may have left out events. Older etcds drop the deletions of the very revision that they compact.</summary>
    Skipped,

    /// <summary>The next revision is one that the replica has, with other changes.</summary>
    OtherHistory,

    /// <summary>The next revision has another result in the replica than in etcd.</summary>
    Differs,
}
