using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Netcd.Client;

namespace Netcd.Extensions.Hosting;

/// <summary>Extension methods that add health checks for clusters and embedded members.</summary>
public static class NetcdHealthChecks
{
    /// <summary>Adds a check that the cluster is usable: a member responds and has a leader.</summary>
    /// <param name="builder">The health checks builder.</param>
    /// <param name="serviceKey">The client's service key, or null for the unkeyed client.</param>
    /// <param name="name">The name of the check. Default <c>netcd</c>, followed by the service key if there is one.</param>
    /// <param name="tags">Tags for filtering health checks.</param>
    public static IHealthChecksBuilder AddNetcdClient(
        this IHealthChecksBuilder builder, object? serviceKey = null, string? name = null, IEnumerable<string>? tags = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Add(new HealthCheckRegistration(
            name ?? DefaultName("netcd", serviceKey),
            provider => new ClusterHealthCheck(Resolve<NetcdClient>(provider, serviceKey)),
            failureStatus: null,
            tags));
    }

    /// <summary>Adds a check that the member in this process is participating in its cluster.</summary>
    /// <param name="builder">The health checks builder.</param>
    /// <param name="serviceKey">The member's service key, or null for the unkeyed member.</param>
    /// <param name="name">The name of the check. Default <c>netcd-server</c>, followed by the service key if there is one.</param>
    /// <param name="tags">Tags for filtering health checks.</param>
    public static IHealthChecksBuilder AddNetcdServer(
        this IHealthChecksBuilder builder, string? serviceKey = null, string? name = null, IEnumerable<string>? tags = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Add(new HealthCheckRegistration(
            name ?? DefaultName("netcd-server", serviceKey),
            provider => new MemberHealthCheck(Resolve<NetcdServer>(provider, serviceKey)),
            failureStatus: null,
            tags));
    }

    private static string DefaultName(string kind, object? serviceKey) => serviceKey is null ? kind : $"{kind}-{serviceKey}";

    private static T Resolve<T>(IServiceProvider provider, object? serviceKey)
        where T : notnull =>
        serviceKey is null ? provider.GetRequiredService<T>() : provider.GetRequiredKeyedService<T>(serviceKey);

    private sealed class ClusterHealthCheck(NetcdClient client) : IHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken)
        {
            try
            {
                return await client.Statistics.IsHealthyAsync(cancellationToken).ConfigureAwait(false)
                    ? HealthCheckResult.Healthy()
                    : new HealthCheckResult(
                        context.Registration.FailureStatus, "The members respond, but have no leader or accept no writes.");
            }
            catch (NetcdException failure)
            {
                return new HealthCheckResult(context.Registration.FailureStatus, failure.Message, failure);
            }
        }
    }

    private sealed class MemberHealthCheck(NetcdServer server) : IHealthCheck
    {
        public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken)
        {
            if (server.Member.Completion is { IsCompleted: true } completion)
            {
                return new HealthCheckResult(
                    context.Registration.FailureStatus, "The member has stopped.", completion.Exception?.InnerException);
            }

            return await server.Member.IsHealthyAsync(cancellationToken).ConfigureAwait(false)
                ? HealthCheckResult.Healthy()
                : new HealthCheckResult(context.Registration.FailureStatus, "The member has no leader, or is not making progress.");
        }
    }
}
