using System.Net.Security;

namespace Netcd.Client.V3.Connections;

/// <summary>The endpoints of a client in the order of failover, and the one in use. Thread-safe.</summary>
internal sealed class EndpointRotation : IDisposable
{
    private readonly NetcdV3ClientOptions _options;
    private readonly SslStreamCertificateContext? _certificate;
    private readonly object _gate = new();
    private volatile EndpointChannel[] _channels;
    private volatile EndpointChannel _current;
    private EndpointChannel[] _dropped = [];
    private bool _isDisposed;

    public EndpointRotation(NetcdV3ClientOptions options, SslStreamCertificateContext? certificate)
    {
        (_options, _certificate) = (options, certificate);
        _channels = [.. options.Endpoints.Select(endpoint => new EndpointChannel(endpoint, options, certificate))];
        _current = _channels[0];
    }

    public EndpointChannel Current => _current;

    public int Count => _channels.Length;

    public IReadOnlyList<Uri> Urls => [.. _channels.Select(static channel => channel.Endpoint)];

    /// <summary>Moves on to the next endpoint, unless a concurrent request already has.</summary>
    public void MoveOnFrom(EndpointChannel failed)
    {
        lock (_gate)
        {
            if (_current == failed)
            {
                _current = _channels[(Array.IndexOf(_channels, failed) + 1) % _channels.Length];
            }
        }
    }

    /// <summary>Replaces the endpoints. Those that stay keep their connections, and the one in use stays in use.</summary>
    /// <remarks>The connections of the others are closed by the next call, so that their requests in progress can complete.</remarks>
    /// <returns>Whether an endpoint was added or dropped.</returns>
    public bool Replace(IReadOnlyList<Uri> urls)
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return false;
            }

            Close(_dropped);
            var old = _channels;
            _channels = [.. urls.Select(url =>
                Array.Find(old, channel => channel.Endpoint == url) ?? new EndpointChannel(url, _options, _certificate))];
            _dropped = [.. old.Except(_channels)];
            _current = _dropped.Contains(_current) ? _channels[0] : _current;
            return _dropped.Length > 0 || _channels.Length != old.Length;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            Close([.. _channels, .. _dropped]);
        }
    }

    private static void Close(EndpointChannel[] channels) => Array.ForEach(channels, static channel => channel.Dispose());
}
