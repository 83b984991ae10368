using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Netcd.Client.V3;

namespace Netcd.Extensions.Hosting.Connections;

/// <summary>A v3 client that configuration providers can use before the host is built, and its services afterwards. Thread-safe.</summary>
internal sealed class V3Connection : IDisposable
{
    private readonly DeferredLog _log = new();
    private readonly Lazy<NetcdV3Client> _client;

    public V3Connection(NetcdV3ClientOptions options)
    {
        (Options, AttemptFailed) = (options, options.OnTransientFailure);
        _client = new(() => new NetcdV3Client(options with
        {
            LoggerFactory = options.LoggerFactory ?? _log,
            OnTransientFailure = failure => AttemptFailed?.Invoke(failure),
        }));
    }

    /// <inheritdoc cref="NetcdV3ClientOptions.OnTransientFailure"/>
    public event Action<NetcdV3Exception>? AttemptFailed;

    public NetcdV3ClientOptions Options { get; }

    public NetcdV3Client Client => _client.Value;

    /// <summary>
    /// Returns an application's one connection of a name, and adds it as a service with that key. Once that service is resolved, the
    /// client has the application's logging, and the host disposes it.
    /// </summary>
    /// <exception cref="InvalidOperationException">The configuration names no endpoint or is invalid.</exception>
    public static V3Connection Of(IHostApplicationBuilder builder, string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (builder.Properties.TryGetValue((typeof(V3Connection), name), out var known))
        {
            return (V3Connection)known;
        }

        var connection = new V3Connection(ConnectionSettings.Read(builder.Configuration, name));
        builder.Properties[(typeof(V3Connection), name)] = connection;
        builder.Services.AddKeyedSingleton(name, (provider, _) =>
        {
            connection._log.ForwardTo(provider.GetRequiredService<ILoggerFactory>());
            return connection;
        });
        return connection;
    }

    public void Dispose()
    {
        _log.Dispose();
        if (_client.IsValueCreated)
        {
            Client.Dispose();
        }
    }
}
