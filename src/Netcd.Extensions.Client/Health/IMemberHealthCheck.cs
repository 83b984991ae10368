using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Netcd.Extensions.Hosting.Health;

/// <summary>The service type under which Netcd.Extensions.Hosting registers the check of each member, with the member's key.</summary>
internal interface IMemberHealthCheck : IHealthCheck;
