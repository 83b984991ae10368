using Microsoft.Extensions.Logging;
using Netcd.Api;
using Netcd.Api.Metrics;
using Netcd.Configuration;
using Netcd.Consoles;
using Netcd.Disk.Files;
using Netcd.Http;
using Netcd.Transport;
using Netcd.Transport.Inquiry;
using Netcd.Transport.Outbound;

namespace Netcd.Proxying;

/// <summary>Proxy mode (<c>--proxy</c>): stores no data and forwards client requests to the members of a cluster.</summary>
internal sealed class ProxyServer : IDisposable
{
    private readonly ClusterInquiry _inquiry;
    private readonly PeerHttp _members;

    /// <param name="settings">The settings of a server in proxy mode.</param>
    /// <param name="clientTls">The TLS settings for dialing the members' client ports.</param>
    /// <param name="peerTls">The TLS settings for dialing their peer ports.</param>
    /// <param name="meters">Receives the proxy's metrics.</param>
    /// <param name="loggers">The logger factory.</param>
    /// <exception cref="IOException">The cluster file cannot be read.</exception>
    public ProxyServer(NetcdSettings settings, IPeerTls clientTls, IPeerTls peerTls, MeterReader meters, ILoggerFactory loggers)
    {
        var (main, logger) = (loggers.CreateLogger("etcdmain"), loggers.CreateLogger<ProxyServer>()); // The same log packages as in etcd.
        var file = new ProxyClusterFile(settings.DataDir, new PhysicalFileSystem());
        var endpoints = new ProxyEndpoints(settings.Proxy.FailureWait, TimeProvider.System, logger);
        var metrics = new ProxyMetrics(meters);
        var peerUrls = LoadPeerUrls(settings, file, main);
        _inquiry = new ClusterInquiry(settings.Member.ElectionTimeout, TimeProvider.System, loggers, peerTls);
        _members = new PeerHttp(settings.Proxy.DialTimeout, TimeProvider.System, clientTls) { CompletesInline = true };
        Refresher = new EndpointRefresher(
            peerUrls, _inquiry, endpoints, file, settings.Proxy.RefreshInterval, TimeProvider.System, main);
        var forwarder = new Forwarder(endpoints, _members, settings.Proxy, metrics, TimeProvider.System, logger);
        Clients = new ProxyApi(
            forwarder, endpoints, metrics, new Cors([.. settings.AllowedOrigins], settings.HostNames), settings.Proxy.IsReadOnly);
        Metrics = new ProxyMetricsApi(Clients);
        CreateProbes = () => new MemberProbes(Refresher.ReadMembers, peerTls, clientTls);
    }

    public EndpointRefresher Refresher { get; }

    /// <summary>The handler for clients.</summary>
    public IHttpHandler Clients { get; }

    /// <summary>The handler for the metrics ports.</summary>
    public IHttpHandler Metrics { get; }

    /// <summary>Creates what a console needs to reach each member.</summary>
    public Func<MemberProbes> CreateProbes { get; }

    public void Dispose()
    {
        _members.Dispose();
        _inquiry.Dispose();
    }

    /// <summary>Returns the peer URLs saved in the cluster file if there is one, otherwise those of --initial-cluster.</summary>
    private static IReadOnlyList<string> LoadPeerUrls(NetcdSettings settings, ProxyClusterFile file, ILogger logger)
    {
        if (file.Read() is { } saved)
        {
            HostLog.ProxyAsBefore(logger);
            var savedList = string.Join(' ', saved);
            HostLog.RememberedPeerUrls(logger, savedList, file.FilePath);
            return saved;
        }

        string[] given = InitialCluster.TryParse(settings.InitialCluster, out var cluster, out _) ? [.. cluster.AllUrls] : [];
        var givenList = string.Join(' ', given);
        HostLog.GivenPeerUrls(logger, givenList);
        return given;
    }
}
