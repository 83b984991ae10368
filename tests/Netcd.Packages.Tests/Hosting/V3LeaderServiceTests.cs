using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Netcd.Client.V3;
using Netcd.Client.V3.Concurrency;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Transactions;
using Netcd.Extensions.Hosting;
using Netcd.Testing;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Hosting;

/// <summary>Background work that runs in one process at a time, by a v3 election.</summary>
public sealed class V3LeaderServiceTests : IDisposable
{
    private const string Election = "/elections/work";

    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromSeconds(5);

    private readonly Channel<(string Text, IV3Leadership Leadership)> _events = Channel.CreateUnbounded<(string, IV3Leadership)>();
    private readonly RecordingLog _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task The_leader_survives_a_crash_of_a_member_and_hands_over_after_its_work_has_stopped()
    {
        await using var cluster = await NetcdTestCluster.StartAsync(3);
        using var first = await StartAsync(cluster.V3Client, "first");
        var old = await ExpectAsync("first begins");
        using var second = await StartAsync(cluster.CreateV3Client(), "second");
        await Poll.UntilAsync(
            "both campaign",
            async () => await cluster.V3Client.ListAsync(V3KeyRange.Prefix(Election)) is { Entries.Count: 2 } both ? both : null,
            () => _log.All);

        await (await cluster.FindLeaderAsync()).KillAsync();
        Assert.Equal("first", (await cluster.V3Client.GetLeaderAsync(Election))?.Value.ToString());
        await first.StopAsync(CancellationToken.None);

        await ExpectAsync("first ends");
        var next = await ExpectAsync("second begins"); // At once, although the TTL is an hour.
        Assert.True(next.FencingToken > old.FencingToken);
        Assert.False((await cluster.V3Client.CommitAsync(new V3Transaction().If(old.IsOwner))).Succeeded);
        await second.StopAsync(CancellationToken.None);
    }

    [Fact]
    public async Task Work_is_canceled_when_the_lease_is_lost_and_the_process_campaigns_again()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        var clock = new ObservedClock(cluster);
        using var worker = await StartAsync(cluster.CreateV3Client(options => options with { Time = clock }), "paused");
        var old = await ExpectAsync("paused begins");

        await cluster.AdvanceAsync(TimeSpan.FromHours(2));

        await ExpectAsync("paused ends");
        await clock.SkipTimerAsync(RetryDelayMax / 2, RetryDelayMax);
        Assert.True((await ExpectAsync("paused begins")).FencingToken > old.FencingToken);
        Assert.True(_log.Has("timed out or was replaced"), _log.All);
        await worker.StopAsync(CancellationToken.None);
    }

    [Fact]
    public async Task An_outage_at_startup_is_logged_and_survived()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.Members[0].KillAsync();
        var clock = new ObservedClock(cluster);
        var client = cluster.CreateV3Client(options => options with { Time = clock });
        using var worker = await StartAsync(client, "early");

        await clock.SkipTimerAsync(client.Options.RequestTimeout, client.Options.RequestTimeout);
        await Poll.UntilLoggedAsync("was interrupted", () => _log.All);
        await cluster.Members[0].StartAsync();

        await clock.SkipTimerAsync(RetryDelayMax / 2, RetryDelayMax);
        await ExpectAsync("early begins");
        await worker.StopAsync(CancellationToken.None);
    }

    private async Task<IV3Leadership> ExpectAsync(string expected)
    {
        var (text, leadership) = await _events.Reader.ReadAsync().AsTask().WaitAsync(Poll.Deadline);
        Assert.Equal(expected, text);
        return leadership;
    }

    private async Task<Worker> StartAsync(INetcdV3Client client, string name)
    {
        var worker = new Worker(client, _log, name, _events.Writer);
        await worker.StartAsync(CancellationToken.None);
        return worker;
    }

    private sealed class Worker(INetcdV3Client client, ILogger logger, string name, ChannelWriter<(string, IV3Leadership)> events)
        : V3LeaderService(client, Election, logger)
    {
        protected override string Candidate => name;

        protected override TimeSpan TimeToLive => TimeSpan.FromHours(1);

        protected override async Task ExecuteAsLeaderAsync(IV3Leadership leadership, CancellationToken stoppingToken)
        {
            events.TryWrite(($"{name} begins", leadership));
            await Task.Delay(Timeout.Infinite, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            events.TryWrite(($"{name} ends", leadership));
        }
    }
}
