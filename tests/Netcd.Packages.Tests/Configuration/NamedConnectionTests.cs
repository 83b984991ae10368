using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client.V3;
using Netcd.Extensions.Configuration;
using Netcd.Extensions.Hosting;
using Netcd.Testing;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Configuration;

/// <summary>Configuration from a connection that has a name.</summary>
public sealed class NamedConnectionTests : IDisposable
{
    private readonly RecordingLog _log = new();

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_password_in_the_section_of_the_name_reaches_the_provider(bool isManager)
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.V3Client.PutAsync("/app/colour", "blue");
        await V3Users.EnableAsync(cluster.V3Client);
        using var manager = new ConfigurationManager();
        var builder = isManager ? (IConfigurationBuilder)manager : new ConfigurationBuilder();

        var settings = builder.AddInMemoryCollection(SettingsOf(cluster.ConnectionString)).AddNetcdV3("/app/", "store", Patient).Build();

        using var disposer = (IDisposable)settings;
        Assert.Equal("blue", settings["colour"]);
    }

    [Fact]
    public void An_unknown_name_is_reported_with_the_places_of_its_settings()
    {
        var failure = Assert.Throws<InvalidOperationException>(() => new ConfigurationBuilder().AddNetcdV3("/app/", "stor"));

        Assert.Contains("ConnectionStrings:stor and Netcd:stor", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Prefixes_and_services_share_one_client_which_outlives_a_rebuild_of_the_providers()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.V3Client.PutAsync("/app/a/colour", "blue");
        await V3Users.EnableAsync(cluster.V3Client);
        var builder = CreateBuilder(cluster.ConnectionString);
        builder.AddNetcdV3("/app/a/", "store", Patient).AddNetcdV3Client("store").AddNetcdV3("/app/b/", "store", Patient);
        builder.Configuration.Sources.Insert(0, builder.Configuration.Sources[0]);
        NetcdV3Client client;

        using (var host = builder.Build())
        {
            await host.StartAsync();
            client = host.Services.GetRequiredService<NetcdV3Client>();
            await client.PutAsync("/app/b/size", "large");

            await Poll.UntilAsync("the settings are reloaded", () => builder.Configuration["size"] == "large");
            Assert.Equal("blue", builder.Configuration["colour"]);
            Assert.False(_log.Has("Logged in"), _log.All); // The providers have done that before there was a log.
            await host.StopAsync();
        }

        await Assert.ThrowsAsync<ObjectDisposedException>(() => client.GetAsync("/app/b/size"));
    }

    [Fact]
    public async Task A_prefix_with_other_client_options_gets_its_own_client()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.V3Client.PutAsync("/secret/colour", "blue");
        await V3Users.EnableAsync(cluster.V3Client);
        var builder = CreateBuilder(cluster.ConnectionString);

        builder.AddNetcdV3("/secret/", "store", options => (options.Client, options.LoadTimeout) =
            (V3Users.AsRoot(options.Client), Poll.Deadline));

        using var host = builder.Build();
        Assert.Equal("blue", builder.Configuration["colour"]);
    }

    [Fact]
    public async Task Failures_reach_the_log_and_the_health_check()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await V3Users.EnableAsync(cluster.V3Client);
        var root = cluster.CreateV3Client(V3Users.AsRoot);
        var builder = CreateBuilder(cluster.ConnectionString);
        builder.AddNetcdV3("/later/", "store", options =>
            (options.Optional, options.OnError, options.LoadTimeout) = (true, _ => { }, Poll.Deadline));
        using var host = builder.Build();
        await host.StartAsync();
        async Task<HealthReportEntry> CheckAsync() =>
            (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["netcd-configuration"];

        var refused = await CheckAsync();
        Assert.Equal(HealthStatus.Degraded, refused.Status);
        Assert.Contains(V3Errors.PermissionDenied, refused.Description, StringComparison.Ordinal);

        await V3Users.GrantAsync(root, "/later/");
        await Poll.UntilLoggedAsync($"Information 6400 netcd configuration /later/ at {cluster.ConnectionString} is up to", () => _log.All);
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync()).Status);

        await root.PutAsync("/later/a", "");
        await root.PutAsync("/later/A", "");
        await Poll.UntilLoggedAsync("/later/a overrides /later/A", () => _log.All);
        await cluster.Members[0].KillAsync();
        await Poll.UntilLoggedAsync("Warning 6300 The endpoint", () => _log.All);
        await host.StopAsync();
    }

    private static void Patient(NetcdV3ConfigurationOptions options) => options.LoadTimeout = Poll.Deadline;

    private static Dictionary<string, string?> SettingsOf(string urls) => new()
    {
        ["ConnectionStrings:store"] = $"{urls};User={V3Users.User};ConnectTimeout=60s;RequestTimeout=60s",
        ["Netcd:store:Password"] = V3Users.Password,
    };

    private HostApplicationBuilder CreateBuilder(string urls)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration.AddInMemoryCollection(SettingsOf(urls));
        builder.Services.AddSingleton<ILoggerFactory>(_log);
        return builder;
    }
}
