using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Extensions.Hosting.Connections;

namespace Netcd.Extensions.Configuration;

/// <summary>Connects an application's providers, which are older than its services, to its log and its health checks.</summary>
internal sealed class ConfigurationMonitor(IConfigurationRoot configuration, IServiceProvider services) : IHostedService, IHealthCheck
{
    private IEnumerable<FailureReporter> Reporters =>
        configuration.Providers.OfType<NetcdConfigurationProvider>().Select(static provider => provider.Reporter);

    public static void AddTo(IHostApplicationBuilder builder)
    {
        if (!builder.Services.Any(static service => service.ServiceType == typeof(ConfigurationMonitor)))
        {
            var configuration = (IConfigurationRoot)builder.Configuration;
            builder.Services.AddSingleton(provider => new ConfigurationMonitor(configuration, provider))
                .AddHostedService(static provider => provider.GetRequiredService<ConfigurationMonitor>())
                .AddHealthChecks().AddCheck<ConfigurationMonitor>("netcd-configuration");
        }
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _ = services.GetKeyedServices<V3Connection>(KeyedService.AnyKey); // Gives them the log, and has the host dispose them.
        var logger = services.GetRequiredService<ILoggerFactory>().CreateLogger("Netcd.Extensions.Configuration");
        foreach (var reporter in Reporters)
        {
            reporter.Logger = logger;
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>An outage is only degraded, since the application keeps its last settings.</summary>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken) => Task.FromResult(
        Reporters.Select(static reporter => reporter.Outage).OfType<string>().ToArray() is [_, ..] outages
            ? HealthCheckResult.Degraded(string.Join(' ', outages))
            : HealthCheckResult.Healthy());
}
