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
    private long _snapshotBytes;

    public IReadOnlyCollection<Message> Messages => _messages;

    public IReadOnlyCollection<(MemberId Member, bool IsReceived)> SnapshotReports => _snapshotReports;

    public IReadOnlyCollection<(Message Message, byte[] Data)> Snapshots => _snapshots;

    /// <summary>The bytes of snapshot data that have arrived so far.</summary>
    public long SnapshotBytes => Volatile.Read(ref _snapshotBytes);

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
        var buffer = new byte[64 * 1024];
        for (int count; (count = await data.ReadAsync(buffer, cancellationToken)) > 0;)
        {
            await copy.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
            Interlocked.Add(ref _snapshotBytes, count);
        }

        _snapshots.Enqueue((readMessage(), copy.ToArray()));
    }

    public void ReportUnreachable(MemberId member) => Interlocked.Increment(ref _unreachableCount);

    public void ReportConnectionRefused(MemberId member) => _refusals.Enqueue(member);

    public void ReportSnapshot(MemberId member, bool isReceived) => _snapshotReports.Enqueue((member, isReceived));

    public bool IsRemoved(MemberId member) => Removed.Contains(member);

    public void ReportOwnRemoval() => Interlocked.Increment(ref _ownRemovals);
}
