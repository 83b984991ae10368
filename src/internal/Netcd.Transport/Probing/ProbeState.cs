namespace Netcd.Transport.Probing;

/// <summary>The results of probing one peer. Thread-safe.</summary>
internal sealed class ProbeState
{
    /// <summary>The weight of the latest sample in the smoothed round-trip time.</summary>
    private const double Weight = 0.125;

    private readonly Lock _gate = new();
    private string? _problem = "no probe has succeeded yet";
    private double _smoothedSeconds;
    private double _differenceSeconds;

    /// <summary>Why the latest probe failed; null if it succeeded.</summary>
    public string? Problem
    {
        get
        {
            lock (_gate)
            {
                return _problem;
            }
        }
    }

    /// <summary>How far the local clock is ahead of the peer's; negative if it is behind.</summary>
    public double ClockDifferenceSeconds
    {
        get
        {
            lock (_gate)
            {
                return _differenceSeconds;
            }
        }
    }

    public void Succeeded(TimeSpan roundTrip, DateTimeOffset theirNow, DateTimeOffset ourNow)
    {
        lock (_gate)
        {
            _problem = null;
            _smoothedSeconds += Weight * (roundTrip.TotalSeconds - _smoothedSeconds);
            _differenceSeconds = (ourNow - theirNow).TotalSeconds - (_smoothedSeconds / 2);
        }
    }

    public void Failed(string problem)
    {
        lock (_gate)
        {
            _problem = problem;
        }
    }
}
