using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Concurrency;
using Netcd.Extensions.Configuration;
using Netcd.Extensions.Hosting;

/// <summary>Uses the packages for configuration and the generic host.</summary>
internal static class Integrations
{
    /// <summary>Returns whether settings were bound, the health check passed, and a leader's write reloaded the configuration.</summary>
    public static async Task<bool> RunAsync(string[] args, string top, NetcdClientOptions v2, CancellationToken deadline)
    {
        var connectionString = $"{args[0]};CaFile={args[1]};CertFile={args[2]};KeyFile={args[3]}";
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings
        {
            Args =
            [
                $"--ConnectionStrings:store={connectionString}", "--Netcd:store:RequestTimeout=00:01:00",
                "--Netcd:store:ConnectTimeout=", "--Netcd:store:InsecureSkipTlsVerify=", // An empty value counts as not given.
            ],
        });
        builder.AddNetcdV3Client("store");
        builder.Services.AddHostedService(provider =>
            new Writer(provider.GetRequiredService<INetcdV3Client>(), top, provider.GetRequiredService<ILogger<Writer>>()));
        using var host = builder.Build();
        using var settings = (ConfigurationRoot)new ConfigurationBuilder()
            .AddNetcd(top, options => (options.Client, options.LoadTimeout) = (v2, TimeSpan.FromMinutes(1)))
            .AddNetcdV3($"{top}/settings/", options =>
            {
                options.Client = host.Services.GetRequiredService<NetcdV3Client>().Options;
                (options.Format, options.LoadTimeout) = (ValueFormat.Json, TimeSpan.FromMinutes(1));
            })
            .Build();
        var reloaded = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        settings.GetReloadToken().RegisterChangeCallback(_ => reloaded.SetResult(), state: null);

        await host.StartAsync(deadline);
        await reloaded.Task.WaitAsync(deadline);
        var health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(deadline);
        var timeout = host.Services.GetRequiredService<NetcdV3Client>().Options.RequestTimeout;
        await host.StopAsync(deadline);
        return health.Status == HealthStatus.Healthy && timeout == TimeSpan.FromMinutes(1)
            && settings["Mail:To:1"] == "b" && settings["key"] == "text";
    }

    private sealed class Writer(INetcdV3Client client, string top, ILogger logger) : V3LeaderService(client, $"{top}/writer", logger)
    {
        private readonly string _key = $"{top}/settings/Mail";

        protected override Task ExecuteAsLeaderAsync(IV3Leadership leadership, CancellationToken stoppingToken) =>
            Client.PutAsync(_key, """{"To":["a","b"]}""", stoppingToken);
    }
}
