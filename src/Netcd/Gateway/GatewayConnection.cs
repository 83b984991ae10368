using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Netcd.Gateway;

/// <summary>Relays a connection to a member unchanged. TLS and authentication are end to end between the client and the member.</summary>
internal sealed class GatewayConnection(GatewayBalancer balancer) : ConnectionHandler
{
    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        var stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed, stopping);
        try
        {
            using var socket = await balancer.ConnectAsync(ended.Token);
            if (socket is not null)
            {
                await using var member = new NetworkStream(socket);
                Task[] directions =
                [
                    connection.Transport.Input.CopyToAsync(member, ended.Token),
                    member.CopyToAsync(connection.Transport.Output, ended.Token),
                ];
                await Task.WhenAny(directions); // As in etcd, closing one direction closes both.
                await ended.CancelAsync();
                await Task.WhenAll(directions);
            }
        }
        catch (Exception end) when (end is OperationCanceledException or IOException)
        {
            // Either side disconnected, or the gateway is stopping.
        }
    }
}
