using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Transport.Statistics;

namespace Netcd.Transport.Outbound;

/// <summary>The state shared by all connections to one peer: its URLs, whether it is active, and log throttling. Thread-safe.</summary>
internal sealed class PeerContext(MemberId member, UrlPicker urls, LocalMember local)
{
    /// <summary>
    /// State changes get several lines per period, so that the last line shows the current state unless the peer keeps flapping.
    /// </summary>
    private const int ChangeLinesMax = 5;

    private readonly Lock _gate = new();
    private readonly LogThrottle _throttle = new(local.Time);
    private ConnectionStart? _activeSince;

    public MemberId Member => member;

    public UrlPicker Urls => urls;

    public LocalMember Local => local;

    public PeerTraffic Traffic { get; } = local.Statistics.TrafficWith(member);

    /// <inheritdoc cref="Duplicates.Quarantine.Excludes"/>
    public bool IsExcluded => local.Quarantine.Excludes(member);

    private ILogger Logger => local.Logger;

    /// <summary>When the peer became active; null if the last operation failed.</summary>
    public ConnectionStart? ActiveSince
    {
        get
        {
            lock (_gate)
            {
                return _activeSince;
            }
        }
    }

    /// <summary>Records a successful operation.</summary>
    public void MarkActive()
    {
        lock (_gate)
        {
            if (_activeSince is not null)
            {
                return;
            }

            _activeSince = ConnectionStart.Now(local.Time);
        }

        LogStateChange("active", suppressed => TransportLog.BecameActive(Logger, member, suppressed));
    }

    /// <summary>Records and logs a failed operation.</summary>
    /// <param name="action">The operation: dial, read, write, heartbeat or post.</param>
    /// <param name="source">The route, such as <c>stream Message</c>.</param>
    /// <param name="failure">The reason.</param>
    public void MarkInactive(string action, string source, PeerFailure failure)
    {
        bool wasActive;
        lock (_gate)
        {
            wasActive = _activeSince is not null;
            _activeSince = null;
        }

        var text = failure.ToString();
        LogThrottled($"{action} {failure.Cause}", suppressed => TransportLog.Failed(Logger, action, member, source, text, suppressed));
        if (failure.Clusters is var (remoteCluster, localCluster))
        {
            LogThrottled("other cluster", _ => TransportLog.ClusterIdMismatch(Logger, member, remoteCluster, localCluster));
        }

        if (wasActive)
        {
            Traffic.CountDisconnect();
            LogStateChange("inactive", suppressed => TransportLog.BecameInactive(Logger, member, suppressed));
        }
    }

    /// <summary>Reports a message that was dropped because the queue of <paramref name="source"/> is full.</summary>
    public void ReportDropped(string source)
    {
        Traffic.CountFailure();
        LogThrottled($"full {source}", suppressed => TransportLog.SendingBufferFull(Logger, member, source, suppressed));
        local.Receiver.ReportUnreachable(member);
    }

    /// <summary>
    /// Logs a line unless one of the same kind was logged recently. The callback receives the number of suppressed lines.
    /// </summary>
    public void LogThrottled(string kind, Action<SuppressedLines> log) => LogThrottled(kind, linesMax: 1, log);

    /// <summary>
    /// Logs a state change. Allows several lines per period, because the opposite change often follows and both should appear.
    /// </summary>
    public void LogStateChange(string kind, Action<SuppressedLines> log) => LogThrottled(kind, ChangeLinesMax, log);

    private void LogThrottled(string kind, int linesMax, Action<SuppressedLines> log)
    {
        if (_throttle.ShouldLog(kind, linesMax, out var suppressed))
        {
            log(new SuppressedLines(suppressed));
        }
    }
}
