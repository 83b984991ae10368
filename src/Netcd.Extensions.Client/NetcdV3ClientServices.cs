using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client.V3;
using Netcd.Extensions.Hosting.Connections;

namespace Netcd.Extensions.Hosting;

/// <summary>
/// Extension methods that register a v3 client as <see cref="NetcdV3Client"/>, <see cref="INetcdV3Client"/> and
/// <see cref="INetcdV3Admin"/>, with the application's logging.
/// </summary>
public static class NetcdV3ClientServices
{
    /// <summary>Adds a client.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="connectionString">The cluster's client URLs, and optionally a user and certificates.</param>
    /// <exception cref="FormatException">The connection string is invalid.</exception>
    public static IServiceCollection AddNetcdV3Client(this IServiceCollection services, string connectionString)
    {
        var options = NetcdV3ClientOptions.Parse(connectionString);
        return services.AddNetcdV3Client(_ => options);
    }

    /// <summary>Adds a client and its health check for a configured cluster.</summary>
    /// <param name="builder">The application builder.</param>
    /// <param name="connectionName">
    /// Selects the connection string <c>ConnectionStrings:NAME</c> and the section <c>Netcd:NAME</c>, which has the properties of
    /// <see cref="NetcdV3ClientSettings"/>. One of them is enough. A setting in the section overrides the connection string.
    /// </param>
    /// <exception cref="InvalidOperationException">The configuration names no endpoint or is invalid.</exception>
    public static IHostApplicationBuilder AddNetcdV3Client(this IHostApplicationBuilder builder, string connectionName) =>
        AddNamedClient(builder, connectionName, key: null);

    /// <summary>Adds a client and its health check for one of several clusters, both keyed by the connection name.</summary>
    /// <param name="builder">The application builder.</param>
    /// <param name="connectionName">
    /// Selects <c>ConnectionStrings:NAME</c> and the section <c>Netcd:NAME</c>. Also the service key:
    /// <c>[FromKeyedServices("orders")] INetcdV3Client</c>.
    /// </param>
    /// <exception cref="InvalidOperationException">The configuration names no endpoint or is invalid.</exception>
    public static IHostApplicationBuilder AddKeyedNetcdV3Client(this IHostApplicationBuilder builder, string connectionName) =>
        AddNamedClient(builder, connectionName, key: connectionName);

    /// <summary>Adds a client with custom options.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Creates the options. Called once.</param>
    public static IServiceCollection AddNetcdV3Client(
        this IServiceCollection services, Func<IServiceProvider, NetcdV3ClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        return AddClient(services, key: null, provider => Create(provider, configure(provider)));
    }

    /// <summary>Adds a keyed client, resolved as in <c>[FromKeyedServices("orders")] INetcdV3Client</c>.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="serviceKey">The client's service key.</param>
    /// <param name="configure">Creates the options. Called once.</param>
    public static IServiceCollection AddKeyedNetcdV3Client(
        this IServiceCollection services, object serviceKey, Func<IServiceProvider, NetcdV3ClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(serviceKey);
        ArgumentNullException.ThrowIfNull(configure);
        return AddClient(services, serviceKey, provider => Create(provider, configure(provider)));
    }

    internal static NetcdV3Client Create(IServiceProvider provider, NetcdV3ClientOptions options) =>
        new(options with { LoggerFactory = options.LoggerFactory ?? provider.GetService<ILoggerFactory>() });

    private static IServiceCollection AddClient(IServiceCollection services, object? key, Func<IServiceProvider, NetcdV3Client> create) =>
        services
            .AddKeyedSingleton(key, (provider, _) => create(provider))
            .AddKeyedSingleton<INetcdV3Admin>(key, static (provider, key) => provider.GetRequiredKeyedService<NetcdV3Client>(key))
            .AddKeyedSingleton<INetcdV3Client>(key, static (provider, key) => provider.GetRequiredKeyedService<NetcdV3Client>(key));

    private static IHostApplicationBuilder AddNamedClient(IHostApplicationBuilder builder, string name, object? key)
    {
        V3Connection.Of(builder, name);
        AddClient(builder.Services, key, provider => provider.GetRequiredKeyedService<V3Connection>(name).Client)
            .AddHealthChecks().AddNetcdV3Client(key);
        return builder;
    }
}
