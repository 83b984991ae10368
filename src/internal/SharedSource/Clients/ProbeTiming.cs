namespace Netcd.SharedSource.Clients;

/// <summary>The times of one client's health checks. Thread-safe.</summary>
/// <remarks>
/// The timeout of a probe doubles whenever one expires at a member that the client then leaves, or that was only slow. So a slow network
/// or a busy cluster soon ends the probing, instead of sending the client from member to member.
/// </remarks>
/// <param name="clock">The client's clock.</param>
/// <param name="interval">How long watches may be silent before their member is checked; infinite for no checks.</param>
/// <param name="connectTimeout">The client's timeout for a new connection.</param>
internal sealed class ProbeTiming(TimeProvider clock, TimeSpan interval, TimeSpan connectTimeout)
{
    private const int DoublingsMax = 4;

    public static readonly TimeSpan DefaultInterval = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan BusyIntervalMax = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan TimeoutMin = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan ConnectTimeoutMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ResetAfter = TimeSpan.FromSeconds(30);

    private readonly object _gate = new();
    private volatile int _doublings;
    private long _doubledAt;
    private int _contenders;

    public TimeProvider Clock => clock;

    /// <summary>How long watches may be silent before their member is checked.</summary>
    public TimeSpan WatchInterval => Volatile.Read(ref _contenders) > 0 ? BusyInterval : interval;

    /// <summary>
    /// The interval for a client that is not idle: it reads without a quorum, or watches a lock. An application that has raised the
    /// interval above its default wants fewer checks, and gets them here too.
    /// </summary>
    public TimeSpan BusyInterval => interval > BusyIntervalMax && interval <= DefaultInterval ? BusyIntervalMax : interval;

    public bool IsEnabled => interval != System.Threading.Timeout.InfiniteTimeSpan;

    /// <summary>How long a call waits before its member is probed, and how long a probe waits.</summary>
    public TimeSpan Timeout => TimeoutMin * (1 << Doublings);

    /// <summary>The timeout of a probe that may have to connect first.</summary>
    public TimeSpan FirstTimeout =>
        Timeout + (connectTimeout > TimeSpan.Zero && connectTimeout < ConnectTimeoutMax ? connectTimeout : ConnectTimeoutMax);

    /// <summary>How much longer a read may wait after a leader change, which has probably lost it.</summary>
    public TimeSpan Grace => Timeout * 3;

    private int Doublings => _doublings > 0 && clock.GetElapsedTime(Volatile.Read(ref _doubledAt)) < ResetAfter ? _doublings : 0;

    /// <exception cref="ArgumentException">The interval is out of range.</exception>
    public static void Validate(TimeSpan interval, string parameter)
    {
        if (interval != System.Threading.Timeout.InfiniteTimeSpan && interval is { TotalMilliseconds: < 100 } or { TotalDays: > 1 })
        {
            throw new ArgumentException("HealthCheckInterval must be from 100 ms to a day, or infinite for no checks.", parameter);
        }
    }

    /// <summary>Counts a waiter or holder that starts to watch a lock, or with -1 one that stops. Call it before the watch.</summary>
    public void AddContenders(int count) => Interlocked.Add(ref _contenders, count);

    public void DoubleTimeout()
    {
        lock (_gate)
        {
            _doublings = Math.Min(Doublings + 1, DoublingsMax);
            Volatile.Write(ref _doubledAt, clock.GetTimestamp());
        }
    }

    /// <summary>The pause after a check that found no member that serves. Handshakes would burden a cluster that is overloaded.</summary>
    public static TimeSpan PauseAfter(int round, bool hasConnected) =>
        TimeSpan.FromMilliseconds(Math.Min(200 << Math.Min(round, 6), hasConnected ? 10_000 : 800));
}
