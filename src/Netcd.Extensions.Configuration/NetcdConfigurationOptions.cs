using Netcd.Client;

namespace Netcd.Extensions.Configuration;

/// <summary>Options for loading configuration from v2 keys and for handling failures.</summary>
public sealed class NetcdConfigurationOptions : IProviderOptions
{
    private bool? _optional;

    /// <summary>The client's connection options. Default: a member on this machine.</summary>
    public NetcdClientOptions Client { get; set; } = new();

    /// <summary>
    /// Whether the application may start without these settings when no member responds, or the cluster rejects the request. By default,
    /// startup fails then, unless <see cref="LastGoodFile"/> has settings. If you set it to false, startup also fails when the directory
    /// does not exist, or a value is invalid. Failures after startup never throw.
    /// </summary>
    public bool Optional { get => _optional ?? false; set => _optional = value; }

    /// <summary>Whether to reload the settings when keys change. Default true.</summary>
    public bool ReloadOnChange { get; set; } = true;

    /// <summary>How long startup waits for the first response. Default 5 s.</summary>
    public TimeSpan LoadTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>The format of the values. Default: text.</summary>
    public ValueFormat Format { get; set; }

    /// <summary>
    /// The path of a file that caches the last good values, for use when no member responds at startup. Only its owner can read it.
    /// Default null: no cache.
    /// </summary>
    public string? LastGoodFile { get; set; }

    /// <summary>
    /// Called on each failure: no response, a rejected request, invalid JSON, two keys for one setting, or a file that cannot be written.
    /// May be called from any thread. Default null: failures go only to the log or to standard error, an outage once.
    /// </summary>
    public Action<Exception>? OnError { get; set; }

    bool IProviderOptions.IsStrict => _optional == false;
}
