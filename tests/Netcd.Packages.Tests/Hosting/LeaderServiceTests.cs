using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Client.Elections;
using Netcd.Extensions.Hosting;
using Netcd.Testing;

namespace Netcd.Packages.Tests.Hosting;

/// <summary>Background work that runs in one process at a time, by leader election.</summary>
public sealed class LeaderServiceTests
{
    [Fact]
    public async Task The_next_process_takes_over_after_the_leader_has_stopped_its_work()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        var events = Channel.CreateUnbounded<string>();
        using var first = await StartAsync(cluster, "first", events.Writer);
        Assert.Equal("first begins", await events.Reader.ReadAsync());
        using var second = await StartAsync(cluster, "second", events.Writer);

        await first.StopAsync();

        Assert.Equal("first ends", await events.Reader.ReadAsync());
        Assert.Equal("second begins", await events.Reader.ReadAsync()); // Immediately, although the TTL is an hour.
        await second.StopAsync();
        Assert.Equal("second ends", await events.Reader.ReadAsync());
        Assert.False(events.Reader.TryRead(out _));
    }

    [Fact]
    public async Task Work_is_canceled_when_leadership_is_lost()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        var events = Channel.CreateUnbounded<string>();
        using var host = await StartAsync(cluster, "cut off", events.Writer);
        Assert.Equal("cut off begins", await events.Reader.ReadAsync());

        await cluster.AdvanceAsync(TimeSpan.FromHours(2)); // No refresh happens meanwhile, as in a long process pause.

        Assert.Equal("cut off ends", await events.Reader.ReadAsync());
        await host.StopAsync();
    }

    private static async Task<IHost> StartAsync(NetcdTestCluster cluster, string name, ChannelWriter<string> events)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddHostedService(provider =>
            new Worker(cluster.Client, provider.GetRequiredService<ILogger<Worker>>(), name, events));
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private sealed class Worker(NetcdClient client, ILogger<Worker> logger, string name, ChannelWriter<string> events)
        : LeaderService(client, "/elections/work", logger)
    {
        protected override TimeSpan TimeToLive => TimeSpan.FromHours(1);

        protected override async Task ExecuteAsLeaderAsync(Leadership leadership, CancellationToken stoppingToken)
        {
            await events.WriteAsync($"{name} begins", CancellationToken.None);
            await Task.Delay(Timeout.Infinite, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await events.WriteAsync($"{name} ends", CancellationToken.None);
        }
    }
}
