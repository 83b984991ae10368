namespace Netcd.Client.V3.Connections;

/// <summary>The endpoints of a client in the order of failover, and the one in use. Thread-safe.</summary>
internal sealed class EndpointRotation : IDisposable
{
    private readonly FailoverInvoker _invoker;
    private readonly object _gate = new();
    private volatile EndpointChannel[] _channels;
    private volatile EndpointChannel _current;
    private EndpointChannel[] _dropped = [];
    private bool _isDisposed;

    public EndpointRotation(FailoverInvoker invoker)
    {
        _invoker = invoker;
        _channels = [.. invoker.Options.Endpoints.Select(endpoint => new EndpointChannel(endpoint, invoker))];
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

    /// <summary>Returns another channel to probe, the one in use first. Without another endpoint, returns a new one.</summary>
    public (EndpointChannel Channel, bool IsNew) FindAlternative(EndpointChannel own, int round)
    {
        lock (_gate)
        {
            var first = Array.IndexOf(_channels, _current);
            EndpointChannel[] others = [.. _channels.Skip(first).Concat(_channels.Take(first)).Where(channel => channel != own)];
            return others.Length > 0 ? (others[round % others.Length], false) : (new EndpointChannel(own.Endpoint, _invoker), true);
        }
    }

    /// <summary>Gives an endpoint a new channel, since the old one's connections may be dead. Moves on if it was in use.</summary>
    public void Leave(EndpointChannel left, EndpointChannel alternative)
    {
        lock (_gate)
        {
            var isKnown = _channels.Contains(alternative);
            if (!_isDisposed && _channels.Contains(left))
            {
                var successor = !isKnown && alternative.Endpoint == left.Endpoint
                    ? alternative
                    : new EndpointChannel(left.Endpoint, _invoker);
                successor.Record(isFailing: true);
                _channels = [.. _channels.Select(channel => channel == left ? successor : channel)];
                _current = _current != left ? _current : isKnown ? alternative : successor;
            }

            if (!_channels.Contains(alternative))
            {
                alternative.Close();
            }
        }

        left.Close();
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
                Array.Find(old, channel => channel.Endpoint == url) ?? new EndpointChannel(url, _invoker))];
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
