using Microsoft.Extensions.Configuration;

namespace Netcd.Extensions.Configuration;

/// <summary>Extension methods that add a cluster's keys as a configuration source.</summary>
public static class NetcdConfigurationExtensions
{
    /// <summary>Adds all keys below a directory, read from the member on this machine.</summary>
    /// <param name="builder">The configuration builder.</param>
    /// <param name="directory">
    /// The directory, such as <c>/app/</c>. The key <c>/app/Mail/From</c> then maps to the setting <c>Mail:From</c>.
    /// </param>
    public static IConfigurationBuilder AddNetcd(this IConfigurationBuilder builder, string directory) =>
        builder.AddNetcd(directory, static _ => { });

    /// <summary>Adds all keys below a directory.</summary>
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
        return builder.Add(new Source(directory, options));
    }

    private sealed class Source(string directory, NetcdConfigurationOptions options) : IConfigurationSource
    {
        public IConfigurationProvider Build(IConfigurationBuilder builder) => new NetcdConfigurationProvider(directory, options);
    }
}
