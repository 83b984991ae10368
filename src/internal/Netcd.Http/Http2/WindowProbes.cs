namespace Netcd.Http.Http2;

/// <summary>Delays the ack of the ping with which grpc-go sizes its window, while small responses keep coming. Thread-safe.</summary>
/// <remarks>
/// grpc-go sends one after each response unless one is in flight, which doubles the wake-ups of both sides. It has no timeout for it, and
/// grows its window only for far more bytes than end the delay. Its keepalive pings have another payload.
/// </remarks>
internal sealed class WindowProbes(BatchingOutput output, TimeProvider time)
{
    /// <summary>A quarter of the smallest window. After so many bytes the ack leaves.</summary>
    public const int SentBytesMax = 16 << 10;

    /// <summary>The time between two acks. On a quieter connection no further response would share the delay.</summary>
    private static readonly TimeSpan AckInterval = TimeSpan.FromSeconds(4);

    private long _sentBytes = SentBytesMax;
    private long _ackedAt;
    private bool _isAckOwed;

    public static ReadOnlySpan<byte> Probe => [0, 0, 8, 6, 0, 0, 0, 0, 0, 2, 4, 16, 16, 9, 14, 7, 7];

    public static ReadOnlySpan<byte> Ack => [0, 0, 8, 6, 1, 0, 0, 0, 0, 2, 4, 16, 16, 9, 14, 7, 7];

    private bool IsAckDue => time.GetElapsedTime(Volatile.Read(ref _ackedAt)) >= AckInterval;

    /// <summary>Takes a probe over. Returns false if Kestrel must ack it now.</summary>
    public bool TryDelay()
    {
        if (Volatile.Read(ref _sentBytes) < SentBytesMax && !IsAckDue)
        {
            return !Interlocked.Exchange(ref _isAckOwed, value: true);
        }

        Restart();
        return false;
    }

    public void OnSent(int bytes)
    {
        if (Interlocked.Add(ref _sentBytes, bytes) >= SentBytesMax)
        {
            SendOwedAck();
        }
    }

    /// <summary>Call it once a second.</summary>
    public void Tick()
    {
        if (Volatile.Read(ref _isAckOwed) && IsAckDue)
        {
            SendOwedAck();
        }
    }

    private void SendOwedAck()
    {
        if (Interlocked.Exchange(ref _isAckOwed, value: false))
        {
            Restart();
            output.Insert(Ack);
        }
    }

    private void Restart()
    {
        Volatile.Write(ref _sentBytes, value: 0);
        Volatile.Write(ref _ackedAt, time.GetTimestamp());
    }
}
