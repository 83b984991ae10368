namespace Netcd.Http.Http2;

/// <summary>Enforces gRPC's keepalive policy on one connection, with the rules of grpc-go. Thread-safe.</summary>
/// <param name="minInterval">The minimum interval between pings of a client that has open streams and receives nothing.</param>
/// <param name="time">Measures the intervals.</param>
internal sealed class PingPolicy(TimeSpan minInterval, TimeProvider time)
{
    private const int MaxStrikes = 2;
    private const int PingAckBytes = 17;

    private static readonly TimeSpan MinIntervalWithoutStreams = TimeSpan.FromHours(2);

    private int _openStreams;
    private long _sentBytes;
    private long _sentBytesAtLastPing;
    private long? _lastPingAt;
    private int _strikes;

    /// <summary>Whether the client pinged too often and its connection must close.</summary>
    public bool IsViolated => Volatile.Read(ref _strikes) > MaxStrikes;

    public void OnStreamOpened() => Interlocked.Increment(ref _openStreams);

    public void OnStreamClosed() => Interlocked.Decrement(ref _openStreams);

    public void OnSent(long bytes) => Interlocked.Add(ref _sentBytes, bytes);

    /// <summary>Counts a ping. Only the connection's reader calls this.</summary>
    public void OnPing()
    {
        if (IsViolated)
        {
            return;
        }

        var (now, sentBytes) = (time.GetTimestamp(), Interlocked.Read(ref _sentBytes));
        var allowed = Volatile.Read(ref _openStreams) > 0 ? minInterval : MinIntervalWithoutStreams;
        if (sentBytes - _sentBytesAtLastPing > PingAckBytes)
        {
            Volatile.Write(ref _strikes, value: 0); // The server sent more than the last ack: clients ping to size their window.
        }
        else if (_lastPingAt is { } last && time.GetElapsedTime(last, now) < allowed)
        {
            Volatile.Write(ref _strikes, _strikes + 1);
        }

        (_lastPingAt, _sentBytesAtLastPing) = (now, sentBytes);
    }
}
