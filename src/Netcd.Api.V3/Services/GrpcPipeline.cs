using System.Buffers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Netcd.Api.V3.Calls;
using Netcd.Http.Accepting;
using Netcd.Http.Bridging;

namespace Netcd.Api.V3.Services;

/// <summary>Speaks gRPC on connections that begin with the preface of HTTP/2.</summary>
/// <remarks>It is built when the first of them comes: that takes longer than all the rest of a start.</remarks>
internal sealed class GrpcPipeline : ConnectionHandler, IAsyncDisposable
{
    /// <summary>As good as for ever: pings find clients that are gone. Kestrel ends idle connections at once if it is to wait without end.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromDays(365);

    private readonly ApiCalls _calls;
    private readonly V3Options _options;
    private readonly HandedConnections _connections = new();
    private readonly Lazy<Task<WebApplication>> _application;

    public GrpcPipeline(ApiCalls calls, V3Options options)
    {
        (_calls, _options) = (calls, options);

        // On the pool: the thread that read the preface serves other connections, too.
        _application = new Lazy<Task<WebApplication>>(() => Task.Run(StartAsync));
    }

    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        var application = await _application.Value;
        connection.Features.Set<IMemoryPoolFeature>(application.Services.GetRequiredService<Memory>());
        connection.Features.Set(new Http2Client(
            _options.ClientPingIntervalMin, TimeProvider.System, _calls.Counts.Receive, _calls.Counts.Send));
        await _connections.OnConnectedAsync(connection);
    }

    public async ValueTask DisposeAsync()
    {
        if (_application.IsValueCreated)
        {
            var application = await _application.Value;
            await application.DisposeAsync();
        }

        await _connections.DisposeAsync();
    }

    private async Task<WebApplication> StartAsync()
    {
        // Empty: no settings from files and variables, which are those of other programs.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseKestrelCore().ConfigureKestrel(Configure);
        builder.Services.AddSingleton<IConnectionListenerFactory>(_connections);
        builder.Services.AddSingleton<IHostLifetime, NoSignals>();
        builder.Services.AddSingleton<Memory>();
        builder.Services.AddSingleton(new CallInterceptor(_calls.Rules, _calls.Counts));
        builder.Services.AddSingleton(new KeyService(_calls.Keys));
        builder.Services.AddSingleton(new WatchService(_calls.Watches, _calls.StreamLeader, _calls.Counts));
        builder.Services.AddSingleton(new LeaseService(_calls.Leases, _calls.StreamLeader));
        builder.Services.AddSingleton(new ClusterService(_calls.Cluster));
        builder.Services.AddSingleton(new MaintenanceService(_calls.Maintenance, _calls.Backups));
        builder.Services.AddSingleton(new AuthService(_calls.Users));
        builder.Services.AddSingleton(new HealthService());
        builder.Services.AddGrpc(grpc =>
        {
            grpc.Interceptors.Add<CallInterceptor>();
            grpc.IgnoreUnknownServices = true; // UnknownMethod answers them.
            grpc.MaxReceiveMessageSize = _options.MessageBytesMax;
        });
        var application = builder.Build();
        if (!_calls.Rules.AreNoted) // That takes the whole request.
        {
            application.Use(_calls.Quick.Before);
        }

        application.Use(Http1Bridge.Before);
        application.Use(others => MessageLimit.Before(others, _options.MessageBytesMax));
        application.UseRouting(); // Here, or it would come first.
        application.MapGrpcService<KeyService>();
        application.MapGrpcService<WatchService>();
        application.MapGrpcService<LeaseService>();
        application.MapGrpcService<ClusterService>();
        application.MapGrpcService<MaintenanceService>();
        application.MapGrpcService<AuthService>();
        application.MapGrpcService<HealthService>();
        application.MapFallback("{**path}", UnknownMethod.AnswerAsync);
        await application.StartAsync();
        return application;
    }

    private void Configure(KestrelServerOptions kestrel)
    {
        kestrel.AddServerHeader = false;
        kestrel.AllowAlternateSchemes = true; // TLS ends before a connection gets here.
        kestrel.Limits.MaxConcurrentConnections = null; // The port has its own limit.
        kestrel.Limits.MaxRequestBodySize = null; // A stream has no end; messages have a limit.
        kestrel.Limits.MaxRequestBufferSize = Http1Bridge.HeadBytesMax; // So may a key be as long as over HTTP/1.1.
        kestrel.Limits.MaxRequestLineSize = Http1Bridge.HeadBytesMax;
        kestrel.Limits.MaxRequestHeadersTotalSize = Http1Bridge.HeadBytesMax;
        kestrel.Limits.MaxRequestHeaderCount = 10_000;
        kestrel.Limits.Http2.MaxRequestHeaderFieldSize = Http1Bridge.HeadBytesMax;
        kestrel.Limits.MinRequestBodyDataRate = null;
        kestrel.Limits.MinResponseDataRate = null;
        kestrel.Limits.Http2.MaxStreamsPerConnection = _options.StreamsPerConnectionMax;
        kestrel.Limits.KeepAliveTimeout = IdleMax;
        kestrel.Limits.Http2.KeepAlivePingDelay = _options.PingInterval;
        kestrel.Limits.Http2.KeepAlivePingTimeout = _options.PingTimeout;
        kestrel.Listen(_connections.EndPoint, static listen => listen.Protocols = HttpProtocols.Http2);
    }

    /// <summary>Kestrel's own pool. That of a connection which another server accepted is soon empty, and then makes garbage.</summary>
    private sealed class Memory(IMemoryPoolFactory<byte> pools) : IMemoryPoolFeature
    {
        public MemoryPool<byte> MemoryPool { get; } = pools.Create();
    }

    /// <summary>Signals are the process's business, which ends this with all else.</summary>
    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
