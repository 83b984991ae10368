using Microsoft.Extensions.Logging;

namespace Netcd.Hosting;

/// <summary>Asks systemd for more time while a start makes progress: reading a large store, or receiving one, takes minutes.</summary>
/// <remarks>A member that only waits, as for a quorum, asks for none, and so meets the unit's timeout.</remarks>
internal sealed class StartTimeoutExtender : IDisposable
{
    /// <summary>More than elections ever write, and less than the slowest disk or link delivers in <see cref="Extension"/>.</summary>
    internal const long ProgressBytesMin = 256 * 1024;

    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>systemd's default timeout. It keeps a later deadline of the unit.</summary>
    private static readonly TimeSpan Extension = TimeSpan.FromSeconds(90);

    private readonly Lock _gate = new();
    private readonly ITimer _timer;
    private long _bytes;
    private bool _hasEnded;

    /// <param name="socketPath">The value of NOTIFY_SOCKET.</param>
    /// <param name="readBytes">Returns how much of its files the member has read and written.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">Gets a failure.</param>
    public StartTimeoutExtender(string socketPath, Func<long> readBytes, TimeProvider time, ILogger logger) => _timer = time.CreateTimer(
        _ =>
        {
            using var scope = _gate.EnterScope();
            if (!_hasEnded && readBytes() is var bytes && bytes - _bytes >= ProgressBytesMin)
            {
                _bytes = bytes;
                _hasEnded = !SystemdNotification.TryExtendTimeout(socketPath, Extension, logger);
            }
        },
        state: null, Interval, Interval);

    /// <summary>Nothing is sent afterwards: once the member is ready, the same message would extend other timeouts.</summary>
    public void Dispose()
    {
        using var scope = _gate.EnterScope();
        _hasEnded = true;
        _timer.Dispose();
    }
}
