using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Netcd.SharedSource;

namespace Netcd.Gateway;

/// <summary>Connects to the gateway's endpoints round-robin, trying recently failed ones last. Thread-safe.</summary>
/// <param name="endPoints">The members' client addresses.</param>
/// <param name="retryDelay">How long a failed endpoint is tried last.</param>
/// <param name="time">The clock for timeouts.</param>
/// <param name="logger">Logs state changes.</param>
internal sealed class GatewayBalancer(IReadOnlyList<DnsEndPoint> endPoints, TimeSpan retryDelay, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<DnsEndPoint, long> _failedAt = [];
    private long _next;

    /// <summary>Connects to a member. Returns null if none is reachable.</summary>
    public async Task<Socket?> ConnectAsync(CancellationToken cancellationToken)
    {
        foreach (var endPoint in NextDialOrder())
        {
            using var deadline = new CancellationTokenSource(DialTimeout, time);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
            try
            {
                var socket = await TcpConnector.ConnectAsync(endPoint, HostAddresses.FindAsync, linked.Token);
                MarkActive(endPoint);
                return socket;
            }
            catch (Exception failure) when (failure is SocketException
                || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested))
            {
                MarkFailed(endPoint, failure is SocketException ? failure.Message : "i/o timeout");
            }
        }

        return null;
    }

    private DnsEndPoint[] NextDialOrder()
    {
        lock (_gate)
        {
            var first = (int)(_next++ % endPoints.Count);
            return [.. endPoints.Skip(first).Concat(endPoints.Take(first)).OrderBy(HasFailed)];
        }
    }

    private bool HasFailed(DnsEndPoint endPoint) =>
        _failedAt.TryGetValue(endPoint, out var failedAt) && time.GetElapsedTime(failedAt) < retryDelay;

    private void MarkActive(DnsEndPoint endPoint)
    {
        lock (_gate)
        {
            if (_failedAt.Remove(endPoint))
            {
                HostLog.RemoteActivated(logger, endPoint.Host, endPoint.Port);
            }
        }
    }

    private void MarkFailed(DnsEndPoint endPoint, string reason)
    {
        lock (_gate)
        {
            if (!HasFailed(endPoint))
            {
                HostLog.RemoteDeactivated(logger, endPoint.Host, endPoint.Port, reason, retryDelay);
            }

            _failedAt[endPoint] = time.GetTimestamp();
        }
    }
}
