namespace Netcd.Server.Admission;

/// <summary>The counters of one client. Thread-safe.</summary>
internal sealed class TrackedClient(string name, ReadScheduler reads)
{
    /// <summary>One request in this many has its key sampled. A prime, so as not to fall in step with a client's loop.</summary>
    private const int SampleEvery = 31;

    private readonly PrefixSampler _prefixes = new();
    private long _requests;
    private long _bytes;
    private long _timeTicks;
    private long _held;
    private long _overLimit;
    private int _watches;
    private long _requestsAtSweep;
    private int _idleSweeps;

    public string Name => name;

    /// <summary>Its writes in flight. Only the write scheduler uses it, under its lock.</summary>
    public ClientWrites? Writes { get; set; }

    public ClientReads Reads { get; } = new(reads);

    public void CountRequest(ReadOnlySpan<byte> key)
    {
        var number = Interlocked.Increment(ref _requests);
        if ((number < SampleEvery || number % SampleEvery == 0) && !key.IsEmpty)
        {
            _prefixes.Add(key);
        }
    }

    public void CountBytes(long bytes) => Interlocked.Add(ref _bytes, bytes);

    public void CountTime(TimeSpan time) => Interlocked.Add(ref _timeTicks, time.Ticks);

    public void CountQueued() => Interlocked.Increment(ref _held);

    public void CountOverLimit() => Interlocked.Increment(ref _overLimit);

    public void AddWatches(int count) => Interlocked.Add(ref _watches, count);

    /// <summary>Returns for how many calls in a row the client has had no request and no watch. One thread only.</summary>
    public int Sweep()
    {
        var requests = Volatile.Read(ref _requests);
        _idleSweeps = requests == _requestsAtSweep && Volatile.Read(ref _watches) == 0 ? _idleSweeps + 1 : 0;
        _requestsAtSweep = requests;
        _prefixes.Decay();
        return _idleSweeps;
    }

    public ClientUsage ReadUsage() => new(
        name, Volatile.Read(ref _requests), Volatile.Read(ref _bytes), Volatile.Read(ref _timeTicks) / TimeSpan.TicksPerMillisecond,
        Volatile.Read(ref _watches), Volatile.Read(ref _held), Volatile.Read(ref _overLimit), _prefixes.FindBusiest());
}
