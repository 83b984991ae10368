using Netcd.SharedSource.Clients;
using Netcd.SharedSource.X509;

namespace Netcd.Client.Connections;

/// <summary>The endpoints of a client in the order of failover, and their connections. Thread-safe.</summary>
internal sealed class MemberConnections : IDisposable
{
    private readonly object _gate = new();
    private readonly NetcdClientOptions _options;
    private readonly ClientTlsSource _certificates;
    private readonly Dictionary<Uri, MemberConnection> _connections = [];
    private Lazy<ConnectionPool> _pool; // For all endpoints.
    private volatile EndpointOrder _order;
    private long? _renewedAt;
    private bool _isDisposed;

    public MemberConnections(NetcdClientOptions options)
    {
        ProbeTiming.Validate(options.HealthCheckInterval, nameof(options));
        _options = options;
        _order = EndpointOrder.Of(options.Endpoints);
        _certificates = new ClientTlsSource(
            (options.Authorities, options.AuthoritiesProvider), (options.Certificate, options.Intermediates, options.CertificateProvider));
        _pool = new(CreatePool());
        Timing = new ProbeTiming(options.Time, options.HealthCheckInterval, SocketsHandlerFactory.ConnectTimeoutOf(options));
    }

    public ProbeTiming Timing { get; }

    /// <summary>The client URLs in the order they are tried, starting with the one that responded last.</summary>
    public IReadOnlyList<Uri> Endpoints
    {
        get => [.. _order.InOrder()];
        set
        {
            lock (_gate)
            {
                _order = EndpointOrder.Of(value).StartingWith(_order.InOrder().First());
                foreach (var dropped in _connections.Keys.Except(value).ToList())
                {
                    _connections.Remove(dropped);
                }
            }
        }
    }

    public MemberConnection To(Uri endpoint)
    {
        lock (_gate)
        {
            return _connections.TryGetValue(endpoint, out var connection)
                ? connection
                : _connections[endpoint] = new MemberConnection(endpoint, _pool, this);
        }
    }

    /// <summary>Makes the next request start with a member that has responded, unless the client has left it meanwhile.</summary>
    public void Prefer(MemberConnection connection)
    {
        lock (_gate)
        {
            if (_connections.GetValueOrDefault(connection.Endpoint) == connection)
            {
                _order = _order.StartingWith(connection.Endpoint);
            }
        }
    }

    /// <summary>Connects anew after a server error at the only address, at most once a second.</summary>
    /// <remarks>Behind a load balancer, each connection may lead to another member. So a probe says nothing about the others.</remarks>
    public void OnServerError()
    {
        lock (_gate)
        {
            if (_order.All.Length == 1 && Timing.IsEnabled && !_isDisposed
                && (_renewedAt is not { } last || _options.Time.GetElapsedTime(last) >= TimeSpan.FromSeconds(1)))
            {
                _renewedAt = _options.Time.GetTimestamp();
                _pool.Value.Renew();
            }
        }
    }

    /// <summary>Makes the next request start with another endpoint.</summary>
    public void Skip(Uri endpoint)
    {
        lock (_gate)
        {
            _order = _order.StartingAfter(endpoint);
        }
    }

    /// <inheritdoc cref="IProbedConnection.FindAlternative"/>
    public (MemberConnection Connection, bool IsNew) FindAlternative(MemberConnection own, int round) =>
        _order.InOrder().Where(endpoint => endpoint != own.Endpoint).ToArray() is [_, ..] others
            ? (To(others[round % others.Length]), false)
            : (new MemberConnection(own.Endpoint, new(CreatePool), this), true);

    /// <inheritdoc cref="IProbedConnection.LeaveFor"/>
    public void Leave(MemberConnection left, MemberConnection alternative)
    {
        lock (_gate)
        {
            _connections.Remove(left.Endpoint);
            if (alternative.Endpoint != left.Endpoint)
            {
                _order = _order.InOrder().First() == left.Endpoint ? _order.StartingWith(alternative.Endpoint) : _order;
            }
            else if (_isDisposed)
            {
                alternative.Close();
            }
            else
            {
                _connections.Clear();
                _connections[left.Endpoint] = alternative;
                _pool = alternative.Pool;
                left.Close();
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            foreach (var connection in _connections.Values)
            {
                connection.Monitor.Stop();
            }
        }

        _pool.Value.Dispose();
        _certificates.Dispose();
    }

    private ConnectionPool CreatePool() => new(_certificates, tls => SocketsHandlerFactory.Create(_options, tls), (tls, sockets) =>
    {
        var secured = TlsClientCertificate.AttachOwnTls(tls.Certificate, sockets, isHttp2: false);
        return _options.Wrap?.Invoke(secured) ?? secured;
    });
}
