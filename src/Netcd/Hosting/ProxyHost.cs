using Netcd.Host.Ports;
using Netcd.Http;
using Netcd.Proxying;

namespace Netcd.Hosting;

/// <summary>Serves a proxy on its ports until a signal arrives.</summary>
internal sealed class ProxyHost(PortServer server, TerminationSignal signal)
{
    /// <summary>Serves clients after the first attempt to fetch the member list, whether or not it succeeded.</summary>
    /// <param name="refresher">Keeps the member list up to date.</param>
    /// <param name="clients">The handlers for clients and the console.</param>
    /// <param name="metrics">The handler for the metrics ports.</param>
    /// <param name="ready">Called once, when clients are served.</param>
    public async Task ServeAsync(EndpointRefresher refresher, ClientHandlers clients, IHttpHandler metrics, Action ready)
    {
        using var stopping = new CancellationTokenSource();
        var refreshing = refresher.RefreshAsync(stopping.Token);
        if (!await signal.ArrivesBeforeAsync(refreshing))
        {
            await refreshing;
            await using var metricsListeners = await server.ServeMetricsAsync(metrics);
            await using var clientListeners = await server.ServeClientsAsync(clients, http2: null);
            ready();
            refreshing = refresher.RunAsync(stopping.Token);
            await signal.ArrivesBeforeAsync(refreshing);
        }

        await stopping.CancelAsync();
        try
        {
            await refreshing;
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
        }
    }
}
