using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Netcd.Client;

namespace Netcd.Extensions.Hosting;

/// <summary>Adds clients of clusters to the services of a program. Their requests are measured: see <see cref="NetcdTelemetry"/>.</summary>
public static class NetcdClientServices
{
    /// <summary>Adds a <see cref="NetcdClient"/>.</summary>
    /// <param name="services">What it is added to.</param>
    /// <param name="endpoints">
    /// Client URLs with commas between them, such as the connection string of a configuration: <c>http://a:2379,http://b:2379</c>.
    /// </param>
    /// <exception cref="ArgumentException">There is no URL, or one is none.</exception>
    public static IServiceCollection AddNetcdClient(this IServiceCollection services, string endpoints)
    {
        var options = new NetcdClientOptions { Endpoints = EndpointText.Read(endpoints) };
        return services.AddNetcdClient(_ => options);
    }

    /// <summary>Adds a <see cref="NetcdClient"/> for a connection string of the configuration, and a health check for it.</summary>
    /// <param name="builder">The program.</param>
    /// <param name="connectionName">The name below <c>ConnectionStrings</c>.</param>
    /// <exception cref="InvalidOperationException">The configuration has no such connection string.</exception>
    public static IHostApplicationBuilder AddNetcdClient(this IHostApplicationBuilder builder, string connectionName)
    {
        builder.Services.AddNetcdClient(ConnectionStringOf(builder, connectionName)).AddHealthChecks().AddNetcdClient();
        return builder;
    }

    /// <summary>Adds a client and a health check for one of several clusters; both are asked for by the name.</summary>
    /// <param name="builder">The program.</param>
    /// <param name="connectionName">The name below <c>ConnectionStrings</c>, and the key: <c>[FromKeyedServices("orders")] NetcdClient</c>.</param>
    /// <exception cref="InvalidOperationException">The configuration has no such connection string.</exception>
    public static IHostApplicationBuilder AddKeyedNetcdClient(this IHostApplicationBuilder builder, string connectionName)
    {
        var options = new NetcdClientOptions { Endpoints = EndpointText.Read(ConnectionStringOf(builder, connectionName)) };
        builder.Services.AddKeyedNetcdClient(connectionName, _ => options).AddHealthChecks().AddNetcdClient(connectionName);
        return builder;
    }

    /// <summary>Adds a <see cref="NetcdClient"/> with certificates, a password, or what else is to be said.</summary>
    /// <param name="services">What it is added to.</param>
    /// <param name="configure">Makes the options, once.</param>
    public static IServiceCollection AddNetcdClient(this IServiceCollection services, Func<IServiceProvider, NetcdClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        return services.AddSingleton(provider => Create(configure(provider)));
    }

    /// <summary>Adds one of several clients. It is asked for by its key: <c>[FromKeyedServices("orders")] NetcdClient</c>.</summary>
    /// <param name="services">What it is added to.</param>
    /// <param name="serviceKey">Tells it from others.</param>
    /// <param name="configure">Makes the options, once.</param>
    public static IServiceCollection AddKeyedNetcdClient(
        this IServiceCollection services, object serviceKey, Func<IServiceProvider, NetcdClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(serviceKey);
        ArgumentNullException.ThrowIfNull(configure);
        return services.AddKeyedSingleton(serviceKey, (provider, _) => Create(configure(provider)));
    }

    private static string ConnectionStringOf(IHostApplicationBuilder builder, string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Configuration.GetConnectionString(name) ?? throw new InvalidOperationException(
            $"There is no connection string '{name}'; set ConnectionStrings:{name} to client URLs, such as http://10.0.0.1:2379.");
    }

    internal static NetcdClient Create(NetcdClientOptions options) => new(options with
    {
        Wrap = inner => new MeasuredRequests(options.Wrap?.Invoke(inner) ?? inner),
    });
}
