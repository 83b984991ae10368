using System.Net;
using Microsoft.AspNetCore.Connections;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Gateway;
using Netcd.Api.V3.Services;
using Netcd.Http;
using Netcd.Server;
using Netcd.Server.Auth;

namespace Netcd.Api.V3;

/// <summary>etcd's v3 API: gRPC for connections that speak HTTP/2, and the same calls as JSON over HTTP/1.1. Thread-safe.</summary>
/// <remarks>Both are made when the first client comes that wants them: a member that serves the v2 API alone does without.</remarks>
public sealed class V3Api : IAsyncDisposable
{
    private readonly Lazy<ConnectionHandler> _grpc; // Not by its own type, which would load all that it is made of.

    /// <param name="member">The member that serves the API.</param>
    /// <param name="options">The limits of the API.</param>
    /// <param name="writeAudit">Takes lines of the audit log; null if none is kept.</param>
    /// <param name="tellRefused">Takes where a log-in came from, its name and why it was refused.</param>
    public V3Api(
        Member member, V3Options options, Action<string>? writeAudit, Action<EndPoint?, ReadOnlySpan<byte>, LoginStatus> tellRefused)
    {
        ArgumentNullException.ThrowIfNull(member);
        ArgumentNullException.ThrowIfNull(options);
        var calls = new Lazy<ApiCalls>(() => new ApiCalls(member, options, writeAudit, tellRefused));
        _grpc = new(() => new GrpcPipeline(calls.Value, options));
        Grpc = new GrpcAtFirstUse(_grpc);
        Gateway = new GatewayAtFirstUse(new(() => new JsonGateway(calls.Value, options)));
    }

    /// <summary>Gets connections that speak HTTP/2.</summary>
    public ConnectionHandler Grpc { get; }

    /// <summary>Answers what is asked below <c>/v3/</c> and <c>/v3beta/</c>.</summary>
    public IHttpHandler Gateway { get; }

    public ValueTask DisposeAsync() =>
        _grpc is { IsValueCreated: true, Value: IAsyncDisposable pipeline } ? pipeline.DisposeAsync() : ValueTask.CompletedTask;

    private sealed class GrpcAtFirstUse(Lazy<ConnectionHandler> grpc) : ConnectionHandler
    {
        public override Task OnConnectedAsync(ConnectionContext connection) => grpc.Value.OnConnectedAsync(connection);
    }

    private sealed class GatewayAtFirstUse(Lazy<IHttpHandler> gateway) : IHttpHandler
    {
        public ValueTask HandleAsync(HttpExchange exchange) => gateway.Value.HandleAsync(exchange);
    }
}
