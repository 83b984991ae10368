using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Embedded;
using Netcd.Extensions.Hosting.Health;

namespace Netcd.Extensions.Hosting;

/// <summary>Extension methods that host cluster members in an application.</summary>
public static class NetcdServerServices
{
    /// <summary>
    /// Adds a member with its own ports as <see cref="NetcdServer"/>. Also adds a <see cref="NetcdClient"/> and a
    /// <see cref="NetcdV3Client"/> connected to it, unless the application registers others.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Sets the data directory and other options. They are validated at startup.</param>
    public static IServiceCollection AddNetcdServer(this IServiceCollection services, Action<EmbeddedMemberOptions> configure)
    {
        AddOptions(services, Options.DefaultName, configure);
        services.AddSingleton(provider => Create(provider, Options.DefaultName));
        services.AddSingleton<IHostedService>(provider => provider.GetRequiredService<NetcdServer>());
        services.TryAddSingleton(provider => CreateClient(provider, Options.DefaultName));
        services.TryAddSingleton(provider => CreateV3Client(provider, Options.DefaultName));
        services.TryAddSingleton<INetcdV3Admin>(provider => provider.GetRequiredService<NetcdV3Client>());
        services.TryAddSingleton<INetcdV3Client>(provider => provider.GetRequiredService<NetcdV3Client>());
        services.AddSingleton<IMemberHealthCheck>(provider => new MemberHealthCheck(provider.GetRequiredService<NetcdServer>()));
        return services;
    }

    /// <summary>Adds one of several members and its clients, all as keyed services.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="serviceKey">The service key, which is also the name of the member's options.</param>
    /// <param name="configure">Sets the data directory and other options. They are validated at startup.</param>
    public static IServiceCollection AddKeyedNetcdServer(
        this IServiceCollection services, string serviceKey, Action<EmbeddedMemberOptions> configure)
    {
        ArgumentException.ThrowIfNullOrEmpty(serviceKey);
        AddOptions(services, serviceKey, configure);
        services.AddKeyedSingleton(serviceKey, (provider, _) => Create(provider, serviceKey));
        services.AddSingleton<IHostedService>(provider => provider.GetRequiredKeyedService<NetcdServer>(serviceKey));
        services.TryAddKeyedSingleton(serviceKey, (provider, _) => CreateClient(provider, serviceKey));
        services.TryAddKeyedSingleton(serviceKey, (provider, _) => CreateV3Client(provider, serviceKey));
        services.TryAddKeyedSingleton<INetcdV3Admin>(serviceKey, (provider, key) => provider.GetRequiredKeyedService<NetcdV3Client>(key));
        services.TryAddKeyedSingleton<INetcdV3Client>(serviceKey, (provider, key) => provider.GetRequiredKeyedService<NetcdV3Client>(key));
        services.AddKeyedSingleton<IMemberHealthCheck>(
            serviceKey, (provider, key) => new MemberHealthCheck(provider.GetRequiredKeyedService<NetcdServer>(key)));
        return services;
    }

    private static void AddOptions(IServiceCollection services, string name, Action<EmbeddedMemberOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<EmbeddedMemberOptions>, OptionsValidator>());
        services.AddOptions<EmbeddedMemberOptions>(name).Configure(configure).ValidateOnStart();
    }

    private static EmbeddedMemberOptions GetOptions(IServiceProvider provider, string name) =>
        provider.GetRequiredService<IOptionsMonitor<EmbeddedMemberOptions>>().Get(name);

    private static NetcdServer Create(IServiceProvider provider, string name) =>
        new(GetOptions(provider, name), provider.GetRequiredService<ILoggerFactory>());

    private static NetcdClient CreateClient(IServiceProvider provider, string name)
    {
        var options = GetOptions(provider, name);
        return NetcdClientServices.Create(new NetcdClientOptions
        {
            Endpoints = options.Endpoints(),
            Authorities = options.ClientTls?.Authorities,
            Certificate = options.ClientTls?.Certificate,
            Intermediates = options.ClientTls?.Intermediates,
        });
    }

    private static NetcdV3Client CreateV3Client(IServiceProvider provider, string name)
    {
        var options = GetOptions(provider, name);
        return NetcdV3ClientServices.Create(provider, new NetcdV3ClientOptions
        {
            Endpoints = options.Endpoints(),
            Authorities = options.ClientTls?.Authorities,
            Certificate = options.ClientTls?.Certificate,
            Intermediates = options.ClientTls?.Intermediates,
        });
    }

    private sealed class OptionsValidator : IValidateOptions<EmbeddedMemberOptions>
    {
        public ValidateOptionsResult Validate(string? name, EmbeddedMemberOptions options) =>
            options.Problems() is { Count: > 0 } problems ? ValidateOptionsResult.Fail(problems) : ValidateOptionsResult.Success;
    }
}
