using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Netcd.Client;

namespace Netcd.Extensions.Hosting;

/// <summary>
/// Extension methods that register clients for dependency injection. Their requests are instrumented: see <see cref="NetcdTelemetry"/>.
/// </summary>
public static class NetcdClientServices
{
    /// <summary>Adds a <see cref="NetcdClient"/>.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="endpoints">Comma-separated client URLs, as in a connection string: <c>http://a:2379,http://b:2379</c>.</param>
    /// <exception cref="ArgumentException">The list is empty or has an invalid URL.</exception>
    public static IServiceCollection AddNetcdClient(this IServiceCollection services, string endpoints)
    {
        var options = new NetcdClientOptions { Endpoints = EndpointParser.Parse(endpoints) };
        return services.AddNetcdClient(_ => options);
    }

    /// <summary>Adds a <see cref="NetcdClient"/> and its health check for a configured connection string.</summary>
    /// <param name="builder">The application builder.</param>
    /// <param name="connectionName">The name in the <c>ConnectionStrings</c> section.</param>
    /// <exception cref="InvalidOperationException">The configuration has no such connection string.</exception>
    public static IHostApplicationBuilder AddNetcdClient(this IHostApplicationBuilder builder, string connectionName)
    {
        builder.Services.AddNetcdClient(GetConnectionString(builder, connectionName)).AddHealthChecks().AddNetcdClient();
        return builder;
    }

    /// <summary>Adds a client and its health check for one of several clusters, both keyed by the connection name.</summary>
    /// <param name="builder">The application builder.</param>
    /// <param name="connectionName">
    /// The name in the <c>ConnectionStrings</c> section. Also the service key: <c>[FromKeyedServices("orders")] NetcdClient</c>.
    /// </param>
    /// <exception cref="InvalidOperationException">The configuration has no such connection string.</exception>
    public static IHostApplicationBuilder AddKeyedNetcdClient(this IHostApplicationBuilder builder, string connectionName)
    {
        var options = new NetcdClientOptions { Endpoints = EndpointParser.Parse(GetConnectionString(builder, connectionName)) };
        builder.Services.AddKeyedNetcdClient(connectionName, _ => options).AddHealthChecks().AddNetcdClient(connectionName);
        return builder;
    }

    /// <summary>Adds a <see cref="NetcdClient"/> with custom options, such as certificates or a password.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Creates the options. Called once.</param>
    public static IServiceCollection AddNetcdClient(this IServiceCollection services, Func<IServiceProvider, NetcdClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        return services.AddSingleton(provider => Create(configure(provider)));
    }

    /// <summary>Adds a keyed client, resolved as in <c>[FromKeyedServices("orders")] NetcdClient</c>.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="serviceKey">The client's service key.</param>
    /// <param name="configure">Creates the options. Called once.</param>
    public static IServiceCollection AddKeyedNetcdClient(
        this IServiceCollection services, object serviceKey, Func<IServiceProvider, NetcdClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(serviceKey);
        ArgumentNullException.ThrowIfNull(configure);
        return services.AddKeyedSingleton(serviceKey, (provider, _) => Create(configure(provider)));
    }

    private static string GetConnectionString(IHostApplicationBuilder builder, string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Configuration.GetConnectionString(name) ?? throw new InvalidOperationException(
            $"There is no connection string '{name}'; set ConnectionStrings:{name} to client URLs, such as http://10.0.0.1:2379.");
    }

    internal static NetcdClient Create(NetcdClientOptions options) => new(options with
    {
        Wrap = inner => new TelemetryHandler(options.Wrap?.Invoke(inner) ?? inner),
    });
}
