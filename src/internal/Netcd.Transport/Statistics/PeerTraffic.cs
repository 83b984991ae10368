using Netcd.Raft;

namespace Netcd.Transport.Statistics;

/// <summary>The traffic to and from one peer since it was added. Thread-safe.</summary>
public sealed class PeerTraffic(MemberId member)
{
    private long _sentBytes;
    private long _receivedBytes;
    private long _failures;

    public MemberId Member => member;

    /// <summary>Bytes of messages and snapshots sent, excluding HTTP headers.</summary>
    public long SentBytes => Interlocked.Read(ref _sentBytes);

    /// <summary>Bytes of messages and snapshots received, excluding HTTP headers.</summary>
    public long ReceivedBytes => Interlocked.Read(ref _receivedBytes);

    /// <summary>The number of messages known to have been dropped or lost.</summary>
    public long Failures => Interlocked.Read(ref _failures);

    internal void AddSent(long bytes) => Interlocked.Add(ref _sentBytes, bytes);

    internal void AddReceived(long bytes) => Interlocked.Add(ref _receivedBytes, bytes);

    internal void CountFailure() => Interlocked.Increment(ref _failures);
}
