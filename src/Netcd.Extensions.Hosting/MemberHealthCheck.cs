using Microsoft.Extensions.Diagnostics.HealthChecks;
using Netcd.Extensions.Hosting.Health;

namespace Netcd.Extensions.Hosting;

/// <summary>Checks that the member in this process takes part in its cluster.</summary>
internal sealed class MemberHealthCheck(NetcdServer server) : IMemberHealthCheck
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
