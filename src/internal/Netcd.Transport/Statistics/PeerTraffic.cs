using System.Runtime.CompilerServices;
using Netcd.Raft;

namespace Netcd.Transport.Statistics;

/// <summary>The traffic to and from one peer since it was added. Thread-safe.</summary>
public sealed class PeerTraffic(MemberId member, TimeProvider time)
{
    /// <summary>A duplicate dials once a second.</summary>
    private static readonly TimeSpan DuplicateSilence = TimeSpan.FromSeconds(10);

    private volatile StrongBox<long>? _duplicateSeenAt;
    private ulong _otherCluster;
    private long _sentBytes;
    private long _receivedBytes;
    private long _failures;
    private long _disconnects;

    public MemberId Member => member;

    /// <summary>Bytes of messages and snapshots sent, excluding HTTP headers.</summary>
    public long SentBytes => Interlocked.Read(ref _sentBytes);

    /// <summary>Bytes of messages and snapshots received, excluding HTTP headers.</summary>
    public long ReceivedBytes => Interlocked.Read(ref _receivedBytes);

    /// <summary>The number of messages known to have been dropped or lost.</summary>
    public long Failures => Interlocked.Read(ref _failures);

    /// <summary>Whether a second process with the peer's ID is trying to connect.</summary>
    public bool HasDuplicate => _duplicateSeenAt is { } seenAt && time.GetElapsedTime(seenAt.Value) < DuplicateSilence;

    /// <summary>The ID of the other cluster that last responded at the peer's URL; null if this member's own did, or none.</summary>
    public ClusterId? OtherCluster => Volatile.Read(ref _otherCluster) is not 0 and var id ? new ClusterId(id) : null;

    internal void RecordCluster(ClusterId theirs, ClusterId own) => Volatile.Write(ref _otherCluster, theirs == own ? 0 : theirs.Value);

    internal void RecordDuplicate() => _duplicateSeenAt = new(time.GetTimestamp());

    /// <summary>How often the peer has become inactive.</summary>
    public long Disconnects => Interlocked.Read(ref _disconnects);

    internal void CountDisconnect() => Interlocked.Increment(ref _disconnects);

    internal void AddSent(long bytes) => Interlocked.Add(ref _sentBytes, bytes);

    internal void AddReceived(long bytes) => Interlocked.Add(ref _receivedBytes, bytes);

    internal void CountFailure() => Interlocked.Increment(ref _failures);
}
