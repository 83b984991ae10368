using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client.V3;

namespace Netcd.Extensions.Hosting;

/// <summary>Extension methods that register an instance of a service, so that its callers can discover it.</summary>
public static class NetcdV3Registrations
{
    /// <summary>Keeps this instance's address in a key, under a lease, from the application's start until it stops.</summary>
    /// <param name="services">The service collection, which must have a v3 client.</param>
    /// <param name="prefix">
    /// Names the service and its endpoint, as in <c>/discovery/Services/mail/http</c>. The key adds a slash and a random number.
    /// </param>
    /// <param name="address">
    /// Returns a URL at which callers reach this instance. It is called once the application has started, and so knows its ports. A
    /// wildcard such as <c>http://[::]:8080</c> stops the application.
    /// </param>
    /// <param name="ttl">How long the key outlives a crashed instance, rounded up to seconds. Default 10 s.</param>
    /// <param name="serviceKey">The client's service key, or null for the unkeyed client.</param>
    public static IServiceCollection AddNetcdV3Registration(
        this IServiceCollection services,
        string prefix,
        Func<IServiceProvider, string> address,
        TimeSpan? ttl = null,
        object? serviceKey = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrEmpty(prefix);
        ArgumentNullException.ThrowIfNull(address);
        var leaseTtl = ttl ?? TimeSpan.FromSeconds(10);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(leaseTtl, TimeSpan.Zero, nameof(ttl));

        // AddHostedService would drop a second registration, such as that of another endpoint.
        return services.AddSingleton<IHostedService>(provider => new V3RegistrationService(
            provider.GetRequiredKeyedService<INetcdV3Client>(serviceKey),
            $"{prefix.TrimEnd('/')}/",
            () => address(provider),
            leaseTtl,
            provider.GetRequiredService<IHostApplicationLifetime>(),
            provider.GetRequiredService<ILogger<V3RegistrationService>>()));
    }
}
