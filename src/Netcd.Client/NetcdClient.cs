using Netcd.Client.Auth;
using Netcd.Client.Connections;
using Netcd.Client.Keys;
using Netcd.Client.Members;
using Netcd.Client.Statistics;

namespace Netcd.Client;

/// <summary>A client of one cluster, whose members are netcds or etcds with the v2 API. Thread-safe; make one and keep it.</summary>
public sealed class NetcdClient : IDisposable
{
    private readonly ClusterConnection _cluster;

    /// <summary>A client that reaches the cluster at these client URLs.</summary>
    /// <exception cref="ArgumentException">There is none, or one is no URL of HTTP.</exception>
    public NetcdClient(params IReadOnlyList<Uri> endpoints)
        : this(new NetcdClientOptions { Endpoints = endpoints })
    {
    }

    /// <summary>A client with certificates, a password, or time-outs of its own.</summary>
    /// <exception cref="ArgumentException">The options have no endpoint, one that is no URL of HTTP, or a certificate without its key.</exception>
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

    /// <summary>Users, roles, and whether passwords are wanted.</summary>
    public AuthClient Auth { get; }

    /// <summary>Health, versions and counters of the member that answers.</summary>
    public StatisticsClient Statistics { get; }

    /// <summary>The client URLs that are asked, the one that answered last first. Set them when the cluster moves.</summary>
    public IReadOnlyList<Uri> Endpoints
    {
        get => _cluster.Endpoints;
        set => _cluster.Endpoints = value;
    }

    /// <summary>Goes on with the client URLs that the members advertise, so that the client survives their replacement.</summary>
    /// <returns>The client URLs that the members advertise.</returns>
    /// <exception cref="NetcdException">No member answers, or none advertises a URL; nothing changed.</exception>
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

    /// <summary>Ends open requests and watches, with an <see cref="ObjectDisposedException"/> for those who wait for them.</summary>
    public void Dispose() => _cluster.Dispose();

    internal TimeProvider Time { get; }

    internal TimeSpan LongestBackOff { get; }

    /// <summary>Begins with another member next time.</summary>
    internal void PassOver(Uri endpoint) => _cluster.PassOver(endpoint);
}
