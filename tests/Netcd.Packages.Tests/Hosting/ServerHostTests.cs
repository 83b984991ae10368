using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Netcd.Client;
using Netcd.Embedded;
using Netcd.Extensions.Hosting;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Hosting;

/// <summary>Embedded members that run as hosted services.</summary>
public sealed class ServerHostTests
{
    [Fact]
    public async Task A_member_serves_before_other_services_start_and_has_a_health_check()
    {
        using var directory = new TemporaryDirectory();
        using var host = Build(services =>
        {
            services.AddHostedService<WritesAtStart>();
            services.AddNetcdServer(options => ConfigureMember(options, directory.Child("data")));
            services.AddHealthChecks().AddNetcdClient().AddNetcdServer();
        });

        await host.StartAsync();

        var health = host.Services.GetRequiredService<HealthCheckService>();
        Assert.Equal("1", await host.Services.GetRequiredService<NetcdClient>().Keys.FindValueAsync("/started"));
        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync()).Status);

        var member = host.Services.GetRequiredService<NetcdServer>().Member;
        await member.StopAsync();
        var report = await health.CheckHealthAsync();
        Assert.Equal(["netcd", "netcd-server"],
            report.Entries.Where(entry => entry.Value.Status == HealthStatus.Unhealthy).Select(entry => entry.Key).Order());
        await host.StopAsync();
        Assert.True(member.Completion.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task Invalid_options_are_reported_at_startup()
    {
        using var host = Build(services => services.AddNetcdServer(options => options.Name = "a,b"));

        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());

        Assert.Equal(2, error.Failures.Count()); // The invalid name and the missing data directory.
    }

    [Fact]
    public async Task A_host_that_fails_to_start_stops_its_member_without_logging_an_error()
    {
        using var directory = new TemporaryDirectory();
        using var log = new RecordingLog();
        using (var host = Build(services => services
            .AddSingleton<ILoggerFactory>(log)
            .AddNetcdServer(options => ConfigureMember(options, directory.Child("data")))
            .AddHostedService<FailsAtStart>()))
        {
            await Assert.ThrowsAsync<NotSupportedException>(() => host.StartAsync());
        }

        Assert.False(log.Has("6104") || log.Has("6105"), log.All); // Neither "member failed" nor "member removed" was logged.
    }

    [Fact]
    public async Task Several_members_and_clients_are_resolved_by_service_key()
    {
        using var directory = new TemporaryDirectory();
        using var host = Build(services => services
            .AddKeyedNetcdServer("orders", options => ConfigureMember(options, directory.Child("orders")))
            .AddKeyedNetcdServer("stock", options => ConfigureMember(options, directory.Child("stock")))
            .AddKeyedNetcdClient("other", provider => new NetcdClientOptions
            {
                Endpoints = provider.GetRequiredKeyedService<NetcdServer>("stock").Member.Endpoints,
            }));
        await host.StartAsync();

        await host.Services.GetRequiredKeyedService<NetcdClient>("stock").Keys.SetAsync("/a", "1");

        Assert.Equal("1", await host.Services.GetRequiredKeyedService<NetcdClient>("other").Keys.FindValueAsync("/a"));
        Assert.Null(await host.Services.GetRequiredKeyedService<NetcdClient>("orders").Keys.FindValueAsync("/a"));
        await host.StopAsync();
    }

    private static IHost Build(Action<IServiceCollection> add)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        add(builder.Services);
        return builder.Build();
    }

    private static void ConfigureMember(EmbeddedMemberOptions options, string directory)
    {
        options.DataDirectory = directory;
        options.ListenClientUrls = $"http://127.0.0.1:{FreePorts.Take()}";
        options.ListenPeerUrls = $"http://127.0.0.1:{FreePorts.Take()}";
    }

    private sealed class FailsAtStart : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => throw new NotSupportedException("It never starts.");

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class WritesAtStart(NetcdClient client) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => client.Keys.SetAsync("/started", "1", cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
