using System.Net;
using Netcd.SharedSource.Clients;

namespace Netcd.Client.Connections;

/// <summary>The connections to one endpoint, until the client leaves them. Thread-safe.</summary>
internal sealed class MemberConnection : IProbedConnection
{
    /// <summary>Needs the quorum and a working disk, but costs an etcd a log entry.</summary>
    private static readonly ClusterRequest Health = new(HttpMethod.Get, "/health");

    private static readonly ClusterRequest Leader = new(HttpMethod.Get, "/v2/members/leader");

    private readonly MemberConnections _all;
    private readonly Lazy<ConnectionPool> _pool;

    public MemberConnection(Uri endpoint, Lazy<ConnectionPool> pool, MemberConnections all)
    {
        (Endpoint, _pool, _all) = (endpoint, pool, all);
        Monitor = new HealthMonitor(this, all.Timing);
    }

    public Uri Endpoint { get; }

    public HealthMonitor Monitor { get; }

    public Lazy<ConnectionPool> Pool => _pool;

    /// <summary>Creates a request without its body and credentials.</summary>
    public HttpRequestMessage CreateRequest(ClusterRequest question)
    {
        var file = UnixSocketEndpoint.PathOf(Endpoint);

        // Disable canonicalization, which would alter keys that contain dots or escapes.
        var target = new Uri(
            (file is null ? Endpoint.OriginalString.TrimEnd('/') : UnixSocketEndpoint.UrlOf(Endpoint, file)) + question.Target,
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        var request = new HttpRequestMessage(question.Method, target);
        if (file is not null)
        {
            request.Options.Set(NetcdClientOptions.SocketFile, file);
            request.Headers.Host = UnixSocketEndpoint.Host;
        }

        return request;
    }

    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        _pool.Value.Invoker.SendAsync(request, cancellationToken);

    public async Task<bool> ProbeAsync(bool isCallWaiting, CancellationToken cancellationToken)
    {
        try
        {
            using var request = CreateRequest(isCallWaiting ? Health : Leader);
            request.Options.Set(NetcdClientOptions.HealthCheck, value: true);
            using var response = await SendAsync(request, cancellationToken).ConfigureAwait(false);
            return response.StatusCode < HttpStatusCode.InternalServerError;
        }
#pragma warning disable CA1031 // The application's handlers run here too, in the background.
        catch (Exception)
#pragma warning restore CA1031
        {
            return false;
        }
    }

    public (IProbedConnection Connection, bool IsNew) FindAlternative(int round) => _all.FindAlternative(this, round);

    public void LeaveFor(IProbedConnection alternative) => _all.Leave(this, (MemberConnection)alternative);

    public void Close()
    {
        if (_pool.IsValueCreated)
        {
            _pool.Value.Drain();
        }
    }
}
