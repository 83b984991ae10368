using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Extensions.Hosting.Health;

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
            provider => new V2ClusterHealthCheck(Resolve<NetcdClient>(provider, serviceKey)),
            failureStatus: null,
            tags));
    }

    /// <summary>
    /// Adds a check that the v3 client can log in and the cluster has a quorum. It is degraded while an alarm is raised, and takes up to
    /// the client's request timeout.
    /// </summary>
    /// <param name="builder">The health checks builder.</param>
    /// <param name="serviceKey">The client's service key, or null for the unkeyed client.</param>
    /// <param name="name">The name of the check. Default <c>netcd-v3</c>, followed by the service key if there is one.</param>
    /// <param name="tags">Tags for filtering health checks.</param>
    public static IHealthChecksBuilder AddNetcdV3Client(
        this IHealthChecksBuilder builder, object? serviceKey = null, string? name = null, IEnumerable<string>? tags = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Add(new HealthCheckRegistration(
            name ?? DefaultName("netcd-v3", serviceKey),
            provider => new V3ClusterHealthCheck(Resolve<NetcdV3Client>(provider, serviceKey)),
            failureStatus: null,
            tags));
    }

    /// <summary>Adds a check that the member in this process is participating in its cluster. Needs Netcd.Extensions.Hosting.</summary>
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
            provider => provider.GetKeyedService<IMemberHealthCheck>(serviceKey) ?? throw new InvalidOperationException(
                "This check has no member; add one with AddNetcdServer or AddKeyedNetcdServer of the package Netcd.Extensions.Hosting."),
            failureStatus: null,
            tags));
    }

    private static string DefaultName(string kind, object? serviceKey) => serviceKey is null ? kind : $"{kind}-{serviceKey}";

    private static T Resolve<T>(IServiceProvider provider, object? serviceKey)
        where T : notnull =>
        serviceKey is null ? provider.GetRequiredService<T>() : provider.GetRequiredKeyedService<T>(serviceKey);
}
