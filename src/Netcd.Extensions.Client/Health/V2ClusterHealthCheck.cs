using Microsoft.Extensions.Diagnostics.HealthChecks;
using Netcd.Client;

namespace Netcd.Extensions.Hosting.Health;

/// <summary>Checks that a member responds and has a leader.</summary>
internal sealed class V2ClusterHealthCheck(NetcdClient client) : IHealthCheck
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
