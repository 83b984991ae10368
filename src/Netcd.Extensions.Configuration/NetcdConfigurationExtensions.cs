using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Netcd.Client.V3;
using Netcd.Extensions.Configuration.Sources;
using Netcd.Extensions.Hosting.Connections;

namespace Netcd.Extensions.Configuration;

/// <summary>Extension methods that add a cluster's keys as a configuration source.</summary>
public static class NetcdConfigurationExtensions
{
    /// <summary>Adds all v2 keys below a directory, read from the member on this machine.</summary>
    /// <param name="builder">The configuration builder.</param>
    /// <param name="directory">
    /// The directory, such as <c>/app/</c>. The key <c>/app/Mail/From</c> then maps to the setting <c>Mail:From</c>.
    /// </param>
    public static IConfigurationBuilder AddNetcd(this IConfigurationBuilder builder, string directory) =>
        builder.AddNetcd(directory, static _ => { });

    /// <summary>Adds all v2 keys below a directory.</summary>
    /// <param name="builder">The configuration builder.</param>
    /// <param name="directory">
    /// The directory, such as <c>/app/</c>. The key <c>/app/Mail/From</c> then maps to the setting <c>Mail:From</c>.
    /// </param>
    /// <param name="configure">Sets the cluster's endpoints and other options.</param>
    public static IConfigurationBuilder AddNetcd(
        this IConfigurationBuilder builder, string directory, Action<NetcdConfigurationOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(directory);
        ArgumentNullException.ThrowIfNull(configure);
        var options = new NetcdConfigurationOptions();
        configure(options);
        return builder.Add(new Source(() => new V2KeySource(directory, options.Client), options));
    }

    /// <summary>Adds all v3 keys below a prefix.</summary>
    /// <param name="builder">The configuration builder.</param>
    /// <param name="prefix">The prefix, such as <c>/app/</c>. The key <c>/app/Mail/From</c> then maps to <c>Mail:From</c>.</param>
    /// <param name="connectionString">
    /// The cluster's client URLs, and optionally a user and certificates. Or the name of a connection, whose settings the sources before
    /// this one have in <c>ConnectionStrings:NAME</c> and <c>Netcd:NAME</c>.
    /// </param>
    /// <exception cref="InvalidOperationException">The named connection has no endpoint or is invalid.</exception>
    /// <exception cref="FormatException">The connection string is invalid.</exception>
    public static IConfigurationBuilder AddNetcdV3(this IConfigurationBuilder builder, string prefix, string connectionString) =>
        builder.AddNetcdV3(prefix, connectionString, static _ => { });

    /// <summary>Adds all v3 keys below a prefix.</summary>
    /// <param name="builder">The configuration builder.</param>
    /// <param name="prefix">The prefix, such as <c>/app/</c>.</param>
    /// <param name="connectionString">A connection string, or the name of a connection.</param>
    /// <param name="configure">Sets other options.</param>
    /// <inheritdoc cref="AddNetcdV3(IConfigurationBuilder, string, string)" path="/exception"/>
    public static IConfigurationBuilder AddNetcdV3(
        this IConfigurationBuilder builder, string prefix, string connectionString, Action<NetcdV3ConfigurationOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return builder.AddNetcdV3(prefix, options =>
        {
            options.Client = ReadOptions(builder, connectionString);
            configure(options);
        });
    }

    /// <summary>Adds all v3 keys below a prefix.</summary>
    /// <param name="builder">The configuration builder.</param>
    /// <param name="prefix">
    /// The prefix, such as <c>/app/</c> or <c>app:</c>. The key <c>/app/Mail/From</c> then maps to <c>Mail:From</c>. Without a separator
    /// at its end, it means that key and the keys below it.
    /// </param>
    /// <param name="configure">Sets the cluster's endpoints and other options.</param>
    public static IConfigurationBuilder AddNetcdV3(
        this IConfigurationBuilder builder, string prefix, Action<NetcdV3ConfigurationOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentNullException.ThrowIfNull(configure);
        var options = new NetcdV3ConfigurationOptions();
        configure(options);
        return builder.Add(new Source(() => new V3KeySource(prefix, new V3Connection(options.Client), ownsConnection: true), options));
    }

    /// <summary>
    /// Adds all v3 keys below a prefix to an application's configuration. Once the application has started, failures go to its log, and
    /// the health check <c>netcd-configuration</c> is degraded while settings cannot be read.
    /// </summary>
    /// <param name="builder">The application builder.</param>
    /// <param name="prefix">The prefix, such as <c>/app/</c>. The key <c>/app/Mail/From</c> then maps to <c>Mail:From</c>.</param>
    /// <param name="connectionName">
    /// Selects <c>ConnectionStrings:NAME</c> and the section <c>Netcd:NAME</c>. All prefixes with this name share one client, which is
    /// also that of <c>AddNetcdV3Client</c>.
    /// </param>
    /// <exception cref="InvalidOperationException">The connection is invalid, or the settings cannot be read.</exception>
    public static IHostApplicationBuilder AddNetcdV3(this IHostApplicationBuilder builder, string prefix, string connectionName) =>
        builder.AddNetcdV3(prefix, connectionName, static _ => { });

    /// <inheritdoc cref="AddNetcdV3(IHostApplicationBuilder, string, string)"/>
    /// <remarks>If <paramref name="configure"/> replaces the client's options, the prefix gets a client of its own.</remarks>
    public static IHostApplicationBuilder AddNetcdV3(
        this IHostApplicationBuilder builder, string prefix, string connectionName, Action<NetcdV3ConfigurationOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentNullException.ThrowIfNull(configure);
        var shared = V3Connection.Of(builder, connectionName);
        var options = new NetcdV3ConfigurationOptions { Client = shared.Options };
        configure(options);
        var isOwn = options.Client != shared.Options;
        builder.Configuration.Add(
            new Source(() => new V3KeySource(prefix, isOwn ? new V3Connection(options.Client) : shared, isOwn), options));
        ConfigurationMonitor.AddTo(builder);
        return builder;
    }

    /// <summary>A connection string has an endpoint, and so a colon, which no name can have.</summary>
    private static NetcdV3ClientOptions ReadOptions(IConfigurationBuilder builder, string nameOrString)
    {
        if (string.IsNullOrWhiteSpace(nameOrString) || nameOrString.AsSpan().ContainsAny(":=;"))
        {
            return NetcdV3ClientOptions.Parse(nameOrString);
        }

        if (builder is IConfiguration loaded)
        {
            return ConnectionSettings.Read(loaded, nameOrString);
        }

        var earlier = builder.Build();
        using var disposer = earlier as IDisposable;
        return ConnectionSettings.Read(earlier, nameOrString);
    }

    private sealed class Source(Func<IKeySource> createKeys, IProviderOptions options) : IConfigurationSource
    {
        public IConfigurationProvider Build(IConfigurationBuilder builder) => new NetcdConfigurationProvider(createKeys(), options);
    }
}
