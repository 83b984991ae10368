using System.Collections.Concurrent;
using Netcd.Raft;
using Netcd.Raft.Messages;

namespace Netcd.Transport.Tests;

/// <summary>A receiver that only records what it gets. Thread-safe.</summary>
internal sealed class RecordingReceiver : IPeerReceiver
{
    private readonly ConcurrentQueue<Message> _messages = new();
    private readonly ConcurrentQueue<(MemberId Member, bool IsReceived)> _snapshotReports = new();
    private readonly ConcurrentQueue<(Message Message, byte[] Data)> _snapshots = new();
    private readonly ConcurrentQueue<MemberId> _refusals = new();
    private int _unreachableCount;
    private int _ownRemovals;

    public IReadOnlyCollection<Message> Messages => _messages;

    public IReadOnlyCollection<(MemberId Member, bool IsReceived)> SnapshotReports => _snapshotReports;

    public IReadOnlyCollection<(Message Message, byte[] Data)> Snapshots => _snapshots;

    public IReadOnlyCollection<MemberId> Refusals => _refusals;

    public int UnreachableCount => _unreachableCount;

    public bool IsOwnRemovalReported => _ownRemovals > 0;

    public HashSet<MemberId> Removed { get; init; } = [];

    /// <summary>Selects the messages to accept. Default: all.</summary>
    public Func<Message, bool> Accepts { get; set; } = _ => true;

    /// <summary>Thrown when a snapshot is received.</summary>
    public IOException? SnapshotFailure { get; set; }

    public bool TryReceive(Message message)
    {
        if (!Accepts(message))
        {
            return false;
        }

        _messages.Enqueue(message);
        return true;
    }

    public async Task ReceiveSnapshotAsync(
        Stream data,
        Func<Message> readMessage,
        Func<Memory<byte>, ValueTask<int>> readBackend,
        CancellationToken cancellationToken)
    {
        if (SnapshotFailure is not null)
        {
            throw SnapshotFailure;
        }

        using var copy = new MemoryStream();
        await data.CopyToAsync(copy, cancellationToken);
        _snapshots.Enqueue((readMessage(), copy.ToArray()));
    }

    public void ReportUnreachable(MemberId member) => Interlocked.Increment(ref _unreachableCount);

    public void ReportConnectionRefused(MemberId member) => _refusals.Enqueue(member);

    public void ReportSnapshot(MemberId member, bool isReceived) => _snapshotReports.Enqueue((member, isReceived));

    public bool IsRemoved(MemberId member) => Removed.Contains(member);

    public void ReportOwnRemoval() => Interlocked.Increment(ref _ownRemovals);
}
