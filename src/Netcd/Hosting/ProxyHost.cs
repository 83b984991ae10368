using Netcd.Host.Ports;
using Netcd.Http;
using Netcd.Proxying;

namespace Netcd.Hosting;

/// <summary>Serves a proxy on its ports, until a signal comes.</summary>
internal sealed class ProxyHost(PortServer server, TerminationSignal signal)
{
    /// <summary>Serves clients as soon as the cluster was asked for its members, whether it has answered or not.</summary>
    /// <param name="follower">Keeps up with the cluster.</param>
    /// <param name="clients">Answers clients, and the console.</param>
    /// <param name="metrics">Answers monitoring.</param>
    /// <param name="ready">Called once, when clients are served.</param>
    public async Task ServeAsync(ClusterFollower follower, ClientHandlers clients, IHttpHandler metrics, Action ready)
    {
        using var stopping = new CancellationTokenSource();
        var working = follower.RefreshAsync(stopping.Token);
        if (!await signal.ComesBeforeAsync(working))
        {
            await working;
            await using var metricsListeners = await server.ServeMetricsAsync(metrics);
            await using var clientListeners = await server.ServeClientsAsync(clients, http2: null);
            ready();
            working = follower.RunAsync(stopping.Token);
            await signal.ComesBeforeAsync(working);
        }

        await stopping.CancelAsync();
        try
        {
            await working;
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
        }
    }
}
