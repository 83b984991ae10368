using Netcd.Client.Auth;
using Netcd.Client.Connections;
using Netcd.Client.Keys;
using Netcd.Client.Members;
using Netcd.Client.Statistics;
using Netcd.SharedSource.Clients;

namespace Netcd.Client;

/// <summary>A client for the v2 API of one netcd or etcd cluster. Thread-safe; create one instance and reuse it.</summary>
public sealed class NetcdClient : IDisposable
{
    private readonly ClusterConnection _cluster;

    /// <summary>Creates a client that connects to the given client URLs.</summary>
    /// <exception cref="ArgumentException">The list is empty, or a URL is not a valid client URL.</exception>
    public NetcdClient(params IReadOnlyList<Uri> endpoints)
        : this(new NetcdClientOptions { Endpoints = endpoints })
    {
    }

    /// <summary>Creates a client with options such as certificates, credentials and timeouts.</summary>
    /// <exception cref="ArgumentException">
    /// The options have no endpoint, an invalid client URL, or a certificate without its private key.
    /// </exception>
    public NetcdClient(NetcdClientOptions options)
    {
        _cluster = new ClusterConnection(options);
        (Time, LongestBackOff) = (options.Time, options.LongestBackOff);
        Keys = new KeysClient(_cluster, options);
        Members = new MembersClient(_cluster);
        Auth = new AuthClient(_cluster);
        Statistics = new StatisticsClient(_cluster);
    }

    /// <summary>Keys and directories.</summary>
    public KeysClient Keys { get; }

    /// <summary>The members of the cluster.</summary>
    public MembersClient Members { get; }

    /// <summary>Users, roles and the authentication setting.</summary>
    public AuthClient Auth { get; }

    /// <summary>Health, versions and statistics of the member that responds.</summary>
    public StatisticsClient Statistics { get; }

    /// <summary>
    /// The client URLs in the order they are tried, starting with the one that responded last. Set them when the cluster moves.
    /// </summary>
    public IReadOnlyList<Uri> Endpoints
    {
        get => _cluster.Members.Endpoints;
        set => _cluster.Members.Endpoints = value;
    }

    /// <summary>
    /// Switches to the client URLs that the members advertise, so that the client keeps working when members are replaced.
    /// </summary>
    /// <returns>The client URLs that the members advertise.</returns>
    /// <exception cref="NetcdException">No member responded, or none advertises a URL. The endpoints are unchanged.</exception>
    public async Task<IReadOnlyList<Uri>> SyncEndpointsAsync(CancellationToken cancellationToken = default)
    {
        var members = await Members.ListAsync(cancellationToken).ConfigureAwait(false);
        Uri[] advertised = [.. members.SelectMany(member => member.Endpoints).Distinct()];
        if (advertised.Length == 0)
        {
            throw new NetcdException("No member advertises a client URL; they are started with --advertise-client-urls.", inner: null);
        }

        Endpoints = advertised;
        return advertised;
    }

    /// <summary>Cancels pending requests and watches. Their callers get an <see cref="ObjectDisposedException"/>.</summary>
    public void Dispose() => _cluster.Dispose();

    internal TimeProvider Time { get; }

    internal TimeSpan LongestBackOff { get; }

    internal ProbeTiming Timing => _cluster.Members.Timing;

    /// <summary>Makes the next request start with another endpoint.</summary>
    internal void SkipEndpoint(Uri endpoint) => _cluster.Members.Skip(endpoint);
}
