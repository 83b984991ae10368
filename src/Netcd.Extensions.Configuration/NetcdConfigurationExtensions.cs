using Microsoft.Extensions.Configuration;
using Netcd.Client.V3;
using Netcd.Extensions.Configuration.Sources;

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
    /// <param name="connectionString">The cluster's client URLs, and optionally a user and certificates.</param>
    /// <exception cref="FormatException">The connection string is invalid.</exception>
    public static IConfigurationBuilder AddNetcdV3(this IConfigurationBuilder builder, string prefix, string connectionString) =>
        builder.AddNetcdV3(prefix, options => options.Client = NetcdV3ClientOptions.Parse(connectionString));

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
        return builder.Add(new Source(() => new V3KeySource(prefix, options.Client), options));
    }

    private sealed class Source(Func<IKeySource> createKeys, IProviderOptions options) : IConfigurationSource
    {
        public IConfigurationProvider Build(IConfigurationBuilder builder) => new NetcdConfigurationProvider(createKeys(), options);
    }
}
