using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Gateway;
using Netcd.Api.V3.Rpc;
using Netcd.Http;
using Netcd.Http.Http2;
using Netcd.Server;
using Netcd.Server.Admission;

namespace Netcd.Api.V3;

/// <summary>etcd's v3 API: gRPC over HTTP/2, and the same calls as JSON over HTTP/1.1. Thread-safe.</summary>
/// <remarks>The handlers are created lazily on the first request, so a member that serves only v2 does not pay for them.</remarks>
public sealed class V3Api : IAsyncDisposable
{
    private readonly Http2Server _http2;
    private readonly Lazy<V3Handlers> _calls;

    /// <param name="member">The member that serves the API.</param>
    /// <param name="options">The limits of the API.</param>
    /// <param name="writeAudit">Writes a line to the audit log; null if auditing is off.</param>
    /// <param name="logFailedLogin">Logs a failed login: remote address, user name and reason.</param>
    /// <param name="logger">Logs for the operator.</param>
    public V3Api(
        Member member, V3Options options, Action<string>? writeAudit, Action<EndPoint?, ReadOnlySpan<byte>, LoginStatus> logFailedLogin,
        ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(member);
        ArgumentNullException.ThrowIfNull(options);
        var calls = _calls = new Lazy<V3Handlers>(() => new V3Handlers(member, options, writeAudit, logFailedLogin));
        var grpc = new Lazy<GrpcEndpoint>(() => new GrpcEndpoint(calls.Value, options));
        var http2 = new Http2Options
        {
            WindowBytes = member.Memory.ReceiveWindowBytes,
            MaxStreams = options.StreamsPerConnectionMax,
            MinClientPingInterval = options.ClientPingIntervalMin,
            PingInterval = options.PingInterval,
            PingTimeout = options.PingTimeout,
            BytesReceived = member.V3.CallCounters.AddReceivedBytes,
            BytesSent = member.V3.CallCounters.AddSentBytes,
            Logger = logger,
        };
        _http2 = new Http2Server(http2, context => grpc.Value.HandleAsync(context));
        Gateway = new LazyGatewayHandler(new(() => new JsonGateway(member, calls.Value, options)));
    }

    /// <summary>Handles HTTP/2 connections.</summary>
    public ConnectionHandler Grpc => _http2;

    /// <summary>Handles requests under <c>/v3/</c> and <c>/v3beta/</c>.</summary>
    public IHttpHandler Gateway { get; }

    /// <summary>Returns the user of the token in an Authorization header, or null if it is not valid.</summary>
    public string? FindTokenUser(byte[] authorization) => _calls.Value.Authenticator.FindTokenUser(authorization);

    public ValueTask DisposeAsync() => _http2.DisposeAsync();

    private sealed class LazyGatewayHandler(Lazy<IHttpHandler> gateway) : IHttpHandler
    {
        public ValueTask HandleAsync(HttpExchange exchange) => gateway.Value.HandleAsync(exchange);
    }
}
