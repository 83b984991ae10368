using Microsoft.Extensions.Diagnostics.HealthChecks;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;

namespace Netcd.Extensions.Hosting.Health;

/// <summary>Checks that the client can log in and the cluster has a quorum, as <c>etcdctl endpoint health</c> does.</summary>
internal sealed class V3ClusterHealthCheck(NetcdV3Client client) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken)
    {
        try
        {
            await ReadAsync(cancellationToken).ConfigureAwait(false);
            var response = await client.Maintenance.AlarmAsync(new AlarmRequest(), cancellationToken).ConfigureAwait(false);
            var alarms = string.Join(", ", response.Alarms.Select(alarm => alarm.Alarm.ToString().ToUpperInvariant()).Distinct());
            return alarms.Length > 0 ? HealthCheckResult.Degraded($"An alarm is raised: {alarms}.") : HealthCheckResult.Healthy();
        }
        catch (NetcdV3Exception failure)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, failure.Message, failure);
        }
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            await client.GetAsync("health", cancellationToken).ConfigureAwait(false);
        }
        catch (NetcdV3Exception failure) when (failure.Message == V3Errors.PermissionDenied)
        {
            // The user is known, and the application need not read this key. Listing the alarms needs a quorum too.
        }
    }
}
