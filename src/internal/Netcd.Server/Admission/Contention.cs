namespace Netcd.Server.Admission;

/// <summary>
/// Knows whether a heavy client would delay somebody else now. Any thread may call it: a race only moves a start or an end.
/// </summary>
/// <param name="periodTicks">How long a contention lasts after a sign of it, at least.</param>
internal sealed class Contention(int periodTicks)
{
    /// <summary>A sign that recurs within so many periods is expected again, as with a probe or a lease that is renewed.</summary>
    internal const int RecurrencePeriodsMax = 15;

    /// <summary>A connection with so many requests in a period is heavy.</summary>
    internal const int HeavyRequestsMin = 1000;

    /// <summary>A connection is quiet beside one that has so many times its requests.</summary>
    private const int QuietFactor = 16;

    private readonly int[] _requestsByConnection = new int[ClientWrites.ConnectionSlots];
    private TrackedClient? _last;
    private long _tick;
    private long _reportedAt = int.MinValue;
    private long _endsAt;

    public bool IsActive => Volatile.Read(ref _tick) < Volatile.Read(ref _endsAt);

    public void OnRequest(TrackedClient client, int connection)
    {
        _requestsByConnection[connection]++;
        if (_last != client)
        {
            if (_last is not null)
            {
                Report();
            }

            _last = client;
        }
    }

    /// <summary>Records a sign of contention.</summary>
    /// <remarks>
    /// The request that gives the first sign finds the heavy client already in flight. The next one of its kind does not.
    /// </remarks>
    public void Report()
    {
        var tick = Volatile.Read(ref _tick);
        var interval = tick - Volatile.Read(ref _reportedAt);
        if (interval > 0)
        {
            Volatile.Write(ref _reportedAt, tick);
            var next = interval <= RecurrencePeriodsMax * periodTicks ? tick + interval : tick;
            Volatile.Write(ref _endsAt, Math.Max(Volatile.Read(ref _endsAt), next + periodTicks));
        }
    }

    /// <summary>Driver thread.</summary>
    public void Tick()
    {
        if (Interlocked.Increment(ref _tick) % periodTicks != 0)
        {
            return;
        }

        var most = _requestsByConnection.Max();
        if (most >= HeavyRequestsMin && _requestsByConnection.AsSpan().ContainsAnyInRange(1, most / QuietFactor))
        {
            Report();
        }

        Array.Clear(_requestsByConnection);
    }
}
