using Netcd.Client.V3;

namespace Netcd.Extensions.Configuration;

/// <summary>Options for loading configuration from v3 keys and for handling failures.</summary>
public sealed class NetcdV3ConfigurationOptions : IProviderOptions
{
    /// <summary>The client's connection options. Default: a member on this machine.</summary>
    public NetcdV3ClientOptions Client { get; set; } = new();

    /// <summary>
    /// Whether the application may start without these settings when no member responds, the cluster rejects the request, or a value is
    /// invalid. Default false: startup fails, unless <see cref="LastGoodFile"/> has settings. A prefix without keys is no failure.
    /// </summary>
    public bool Optional { get; set; }

    /// <inheritdoc cref="NetcdConfigurationOptions.ReloadOnChange"/>
    public bool ReloadOnChange { get; set; } = true;

    /// <inheritdoc cref="NetcdConfigurationOptions.LoadTimeout"/>
    public TimeSpan LoadTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <inheritdoc cref="NetcdConfigurationOptions.Format"/>
    public ValueFormat Format { get; set; }

    /// <inheritdoc cref="NetcdConfigurationOptions.LastGoodFile"/>
    public string? LastGoodFile { get; set; }

    /// <inheritdoc cref="NetcdConfigurationOptions.OnError"/>
    public Action<Exception>? OnError { get; set; }

    bool IProviderOptions.IsStrict => !Optional;
}
