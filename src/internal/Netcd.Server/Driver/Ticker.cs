using System.Diagnostics;
using Netcd.Server.Proposals;

namespace Netcd.Server.Driver;

/// <summary>Generates ticks at an interval on the member's clock, which is the system clock except in tests.</summary>
internal sealed class Ticker(DriverInbox inbox, TimeProvider time) : IDisposable
{
    private ITimer? _timer; // Only used with a test clock.

    public void Start(TimeSpan interval)
    {
        if (IsSystemTime)
        {
            inbox.TickEvery(interval);
        }
        else
        {
            _timer = time.CreateTimer(_ => inbox.Tick(), state: null, interval, interval);
        }
    }

    public void Dispose() => _timer?.Dispose();

    /// <summary>Whether the clock advances in real time while a thread waits.</summary>
    private bool IsSystemTime => time.TimestampFrequency == Stopwatch.Frequency
        && time.GetElapsedTime(Stopwatch.GetTimestamp()).Duration() < TimeSpan.FromSeconds(1);
}
