using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Netcd.Api.V3.Calls;
using Netcd.Http.Http2;

namespace Netcd.Api.V3.Services;

/// <summary>Serves gRPC on connections that begin with the preface of HTTP/2.</summary>
internal sealed class GrpcPipeline : ConnectionHandler, IAsyncDisposable
{
    private readonly ApiCalls _calls;
    private readonly V3Options _options;
    private readonly Http2Server _server;

    public GrpcPipeline(ApiCalls calls, V3Options options)
    {
        (_calls, _options) = (calls, options);
        var handler = new Lazy<RequestDelegate>(Build);
        _server = new Http2Server(
            new Http2Options
            {
                MaxStreams = options.StreamsPerConnectionMax,
                MinClientPingInterval = options.ClientPingIntervalMin,
                PingInterval = options.PingInterval,
                PingTimeout = options.PingTimeout,
                BytesReceived = calls.Counts.Receive,
                BytesSent = calls.Counts.Send,
            },
            context => handler.Value(context));
    }

    public override Task OnConnectedAsync(ConnectionContext connection) => _server.OnConnectedAsync(connection);

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private RequestDelegate Build()
    {
        var services = new ServiceCollection().AddLogging().AddMetrics().AddSingleton(new DiagnosticListener("netcd"));
        services.AddSingleton(new CallInterceptor(_calls.Rules, _calls.Counts));
        services.AddSingleton(new KeyService(_calls.Keys));
        services.AddSingleton(new WatchService(_calls.Watches, _calls.StreamLeader, _calls.Counts));
        services.AddSingleton(new LeaseService(_calls.Leases, _calls.StreamLeader));
        services.AddSingleton(new ClusterService(_calls.Cluster));
        services.AddSingleton(new MaintenanceService(_calls.Maintenance, _calls.Backups));
        services.AddSingleton(new AuthService(_calls.Users));
        services.AddSingleton(new HealthService());
        services.AddGrpc(grpc =>
        {
            grpc.Interceptors.Add<CallInterceptor>();
            grpc.IgnoreUnknownServices = true; // UnknownMethod answers them.
            grpc.MaxReceiveMessageSize = _options.MessageBytesMax;
        });
        var builder = new ApplicationBuilder(services.BuildServiceProvider());
        if (!_calls.Rules.AreNoted) // That takes the whole request.
        {
            builder.Use(_calls.Quick.Before);
        }

        builder.Use(others => MessageLimit.Before(others, _options.MessageBytesMax));
        builder.UseRouting(); // Here, or it would come first.
        builder.UseEndpoints(application =>
        {
            application.MapGrpcService<KeyService>();
            application.MapGrpcService<WatchService>();
            application.MapGrpcService<LeaseService>();
            application.MapGrpcService<ClusterService>();
            application.MapGrpcService<MaintenanceService>();
            application.MapGrpcService<AuthService>();
            application.MapGrpcService<HealthService>();
            application.MapFallback("{**path}", UnknownMethod.AnswerAsync);
        });
        var pipeline = builder.Build();
        return context =>
        {
            context.RequestServices = builder.ApplicationServices;
            return pipeline(context);
        };
    }
}
