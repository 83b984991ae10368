using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client.V3;

namespace Netcd.Extensions.Hosting;

/// <summary>
/// Extension methods that register a v3 client as <see cref="NetcdV3Client"/>, <see cref="INetcdV3Client"/> and
/// <see cref="INetcdV3Admin"/>, with the application's logging.
/// </summary>
public static class NetcdV3ClientServices
{
    private const string Section = "Netcd";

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
    public static IHostApplicationBuilder AddNetcdV3Client(this IHostApplicationBuilder builder, string connectionName)
    {
        var options = ReadOptions(builder, connectionName);
        builder.Services.AddNetcdV3Client(_ => options).AddHealthChecks().AddNetcdV3Client();
        return builder;
    }

    /// <summary>Adds a client and its health check for one of several clusters, both keyed by the connection name.</summary>
    /// <param name="builder">The application builder.</param>
    /// <param name="connectionName">
    /// Selects <c>ConnectionStrings:NAME</c> and the section <c>Netcd:NAME</c>. Also the service key:
    /// <c>[FromKeyedServices("orders")] INetcdV3Client</c>.
    /// </param>
    /// <exception cref="InvalidOperationException">The configuration names no endpoint or is invalid.</exception>
    public static IHostApplicationBuilder AddKeyedNetcdV3Client(this IHostApplicationBuilder builder, string connectionName)
    {
        var options = ReadOptions(builder, connectionName);
        builder.Services.AddKeyedNetcdV3Client(connectionName, _ => options).AddHealthChecks().AddNetcdV3Client(connectionName);
        return builder;
    }

    /// <summary>Adds a client with custom options.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Creates the options. Called once.</param>
    public static IServiceCollection AddNetcdV3Client(
        this IServiceCollection services, Func<IServiceProvider, NetcdV3ClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        return services
            .AddSingleton(provider => Create(provider, configure(provider)))
            .AddSingleton<INetcdV3Admin>(static provider => provider.GetRequiredService<NetcdV3Client>())
            .AddSingleton<INetcdV3Client>(static provider => provider.GetRequiredService<NetcdV3Client>());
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
        return services
            .AddKeyedSingleton(serviceKey, (provider, _) => Create(provider, configure(provider)))
            .AddKeyedSingleton<INetcdV3Admin>(serviceKey, static (provider, key) => provider.GetRequiredKeyedService<NetcdV3Client>(key))
            .AddKeyedSingleton<INetcdV3Client>(serviceKey, static (provider, key) => provider.GetRequiredKeyedService<NetcdV3Client>(key));
    }

    internal static NetcdV3Client Create(IServiceProvider provider, NetcdV3ClientOptions options) =>
        new(options with { LoggerFactory = options.LoggerFactory ?? provider.GetService<ILoggerFactory>() });

    private static NetcdV3ClientOptions ReadOptions(IHostApplicationBuilder builder, string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (name.Contains('=', StringComparison.Ordinal) || name.Contains("://", StringComparison.Ordinal))
        {
            // Do not show it: it may hold a password.
            throw new ArgumentException(
                "This method takes the name of a connection string; pass the string itself to builder.Services.AddNetcdV3Client.");
        }

        var section = builder.Configuration.GetSection($"{Section}:{name}");
        try
        {
            var settings = new NetcdV3ClientSettings { ConnectionString = builder.Configuration.GetConnectionString(name) };
            section.Bind(settings, static binder => binder.ErrorOnUnknownConfiguration = true);

            // The binder skips a single value for a list, but an environment variable is easier to set that way.
            var endpoints = section.GetSection(nameof(settings.Endpoints));
            if (endpoints.Value is { Length: > 0 } urls && !IsOverriddenByList(builder.Configuration, endpoints.Path))
            {
                settings.Endpoints.Clear();
                foreach (var url in urls.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
                {
                    settings.Endpoints.Add(url);
                }
            }

            return settings.ToOptions();
        }
        catch (Exception failure) when (failure is FormatException or IOException or InvalidOperationException)
        {
            throw new InvalidOperationException($"ConnectionStrings:{name} and {section.Path} cannot be used. {failure.Message}", failure);
        }
    }

    /// <summary>Returns whether a later source than that of a setting's single value gives the setting as a list.</summary>
    private static bool IsOverriddenByList(IConfiguration configuration, string path) => configuration is IConfigurationRoot root
        && root.Providers.Reverse()
            .TakeWhile(provider => !provider.TryGet(path, out _))
            .Any(provider => provider.GetChildKeys([], path).Any());
}
