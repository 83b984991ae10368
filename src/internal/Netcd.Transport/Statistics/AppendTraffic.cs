namespace Netcd.Transport.Statistics;

/// <summary>The total count and recent rate of append messages in one direction. Thread-safe.</summary>
public sealed class AppendTraffic(TimeProvider time)
{
    /// <summary>The rates are computed over at most this many messages.</summary>
    private const int SampleCountMax = 200;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Queue<(long At, long Bytes)> _samples = new(SampleCountMax);
    private long _newestAt;
    private long _sampledBytes;
    private ulong _count;

    public ulong Count
    {
        get
        {
            lock (_gate)
            {
                return _count;
            }
        }
    }

    /// <summary>Returns messages and bytes per second. Both are 0 after one idle second, or with fewer than two messages.</summary>
    public (double Messages, double Bytes) PerSecond()
    {
        lock (_gate)
        {
            if (_samples.Count < 2 || time.GetElapsedTime(_newestAt) > IdleTimeout)
            {
                return default;
            }

            var seconds = time.GetElapsedTime(_samples.Peek().At, _newestAt).TotalSeconds;
            return seconds > 0 ? (_samples.Count / seconds, _sampledBytes / seconds) : default;
        }
    }

    internal void Record(long bytes)
    {
        lock (_gate)
        {
            if (_samples.Count == SampleCountMax)
            {
                _sampledBytes -= _samples.Dequeue().Bytes;
            }

            _newestAt = time.GetTimestamp();
            _samples.Enqueue((_newestAt, bytes));
            _sampledBytes += bytes;
            _count++;
        }
    }
}
