using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Extensions.Hosting;
using Netcd.Testing;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Packages.Tests.Hosting;

/// <summary>The registration of a service's instance.</summary>
public sealed class V3RegistrationTests : IDisposable
{
    private static readonly TimeSpan Ttl = TimeSpan.FromHours(1);

    private readonly RecordingLog _log = new();
    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task Each_endpoint_has_a_key_from_the_start_until_the_application_begins_to_stop()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        using var host = Build(cluster.V3Client, services => services
            .AddNetcdV3Registration("/mail/http", provider =>
                $"http://a:1/{provider.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.IsCancellationRequested}", Ttl)
            .AddNetcdV3Registration("/mail/smtp/", _ => "a:25", Ttl));

        await host.StartAsync();

        var entries = await UntilKeysAsync(cluster.V3Client, static entries => entries.Count == 2);
        Assert.Matches(
            @"^/mail/http/\d+=http://a:1/True /mail/smtp/\d+=a:25$", string.Join(' ', entries.Select(one => $"{one.Key}={one.Value}")));
        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        await Task.WhenAll(host.Services.GetServices<IHostedService>().OfType<BackgroundService>().Select(service => service.ExecuteTask!))
            .WaitAsync(Poll.Deadline);
        await UntilKeysAsync(cluster.V3Client, static entries => entries.Count == 0);
    }

    [Fact]
    public async Task An_instance_registers_again_after_a_lost_lease()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        var client = cluster.CreateV3Client(OnTestClock);
        using var host = Build(client, services => services.AddNetcdV3Registration("/mail", _ => "http://a:1", Ttl));
        await host.StartAsync();
        await Poll.UntilLoggedAsync("Registered", () => _log.All);

        _clock.StepWallClock(Ttl);
        _clock.Advance(TimeSpan.FromSeconds(1));

        await Poll.UntilAsync("it registers again", () => _log.Count("Registered") == 2);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_refusal_is_logged_and_the_instance_tries_again()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await V3Users.EnableAsync(cluster.V3Client);
        var client = cluster.CreateV3Client(options => V3Users.AsUser(OnTestClock(options)));
        using var host = Build(client, services => services.AddNetcdV3Registration("/mail", _ => "http://a:1", Ttl));
        await host.StartAsync();
        await Poll.UntilLoggedAsync($"Cannot register below /mail/, and will try again: {V3Errors.PermissionDenied}", () => _log.All);
        await V3Users.GrantAsync(cluster.CreateV3Client(V3Users.AsRoot), "/mail/");

        var pause = TimeSpan.FromSeconds(2);
        await Poll.UntilAsync("it pauses", () => _clock.ListDueTimes().Any(due => due <= pause));
        _clock.Advance(pause);

        await Poll.UntilLoggedAsync("Registered http://a:1", () => _log.All);
        await host.StopAsync();
    }

    [Theory]
    [InlineData("http://[::]:8080")]
    [InlineData("http://0.0.0.0:8080")]
    [InlineData("http://+:8080")]
    [InlineData("")]
    public async Task An_address_that_callers_cannot_use_stops_the_application(string address)
    {
        using var client = new NetcdV3Client("127.0.0.1:1");
        using var host = Build(client, services => services.AddNetcdV3Registration("/mail", _ => address));

        await host.StartAsync();

        await Poll.UntilLoggedAsync($"Cannot register '{address}' below /mail/", () => _log.All);
        await Poll.UntilAsync(
            "it stops", () => host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
    }

    private static Task<IReadOnlyList<V3Entry>> UntilKeysAsync(NetcdV3Client client, Func<IReadOnlyList<V3Entry>, bool> isRight) =>
        Poll.UntilAsync(
            "the keys are right",
            async () => (await client.ListAsync(V3KeyRange.Prefix("/mail/"))).Entries is var entries && isRight(entries) ? entries : null,
            explain: () => "");

    private NetcdV3ClientOptions OnTestClock(NetcdV3ClientOptions options) =>
        options with { Time = _clock, HealthCheckInterval = Timeout.InfiniteTimeSpan };

    private IHost Build(INetcdV3Client client, Action<IServiceCollection> register)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        register(builder.Services.AddSingleton(client).AddSingleton<ILoggerFactory>(_log));
        return builder.Build();
    }
}
