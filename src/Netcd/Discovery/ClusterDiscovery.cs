using Microsoft.Extensions.Logging;
using Netcd.Configuration;
using Netcd.Server.Options;

namespace Netcd.Discovery;

/// <summary>Discovers the cluster's members with the method that the flags select. Changes nothing if discovery is off.</summary>
internal sealed class ClusterDiscovery(DiscoverySettings settings, ILogger logger)
{
    /// <summary>Discovers the cluster for a new member and returns its updated options.</summary>
    /// <exception cref="ClusterFullException">The cluster is full without this member.</exception>
    /// <exception cref="Netcd.Server.Lifecycle.MemberStartException">Discovery failed.</exception>
    public async Task<MemberOptions> JoinAsync(MemberOptions options, CancellationToken cancellationToken)
    {
        if (settings.Domain.Length > 0)
        {
            return await CreateSrvDiscovery().JoinAsync(options, cancellationToken);
        }

        if (settings.V3 is { } v3)
        {
            using var registry = new V3DiscoveryClient(v3, TimeProvider.System, logger);
            return await registry.JoinAsync(options, cancellationToken);
        }

        if (settings.Url.Length == 0)
        {
            return options;
        }

        using var service = new DiscoveryClient(settings, TimeProvider.System, logger);
        return await service.JoinAsync(options, cancellationToken);
    }

    /// <summary>Discovers the members for a new proxy and returns them in the format of <c>--initial-cluster</c>.</summary>
    /// <exception cref="Netcd.Server.Lifecycle.MemberStartException">Discovery failed.</exception>
    public async Task<string> FindAsync(string initialCluster, CancellationToken cancellationToken)
    {
        if (settings.Domain.Length > 0)
        {
            var urls = await CreateSrvDiscovery().FindAsync(cancellationToken);
            return string.Join(',', urls.Select((url, number) => $"{number}={url}"));
        }

        if (settings.V3 is { } v3)
        {
            using var registry = new V3DiscoveryClient(v3, TimeProvider.System, logger);
            return await registry.FindAsync(cancellationToken);
        }

        if (settings.Url.Length == 0)
        {
            return initialCluster;
        }

        using var service = new DiscoveryClient(settings, TimeProvider.System, logger);
        return await service.FindAsync(cancellationToken);
    }

    private SrvDiscovery CreateSrvDiscovery() =>
        new(new SrvResolver(new(), settings.Domain, settings.ServiceName, logger));
}
