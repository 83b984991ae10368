using Netcd.Api.Members;
using Netcd.Api.Peers;
using Netcd.Api.Versions;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Http.Routing;
using Netcd.Server;
using Netcd.Transport.Inbound;

namespace Netcd.Api;

/// <summary>
/// The HTTP handler of the peer port: Raft traffic (see <c>Netcd.Transport</c>), the member list and the version. Thread-safe.
/// </summary>
public sealed class PeerApi : IHttpHandler
{
    private readonly Member _member;
    private readonly PeerEndpoints _raft;
    private readonly ClusterIdHeader _clusterId;
    private readonly VersionEndpoint _version;
    private readonly PromotionEndpoint _promotion;
    private readonly PeerLeasesEndpoint _leases;
    private readonly ClusterStatusEndpoint _status;
    private readonly PeerHashEndpoint _hashes;
    private readonly DowngradeStatusEndpoint _downgrade;
    private readonly PiecesEndpoint _pieces;

    public PeerApi(Member member, PeerEndpoints raft)
    {
        ArgumentNullException.ThrowIfNull(member);
        ArgumentNullException.ThrowIfNull(raft);
        _member = member;
        _raft = raft;
        _clusterId = new ClusterIdHeader(member.ClusterId);
        _version = new VersionEndpoint(member, isForPeers: true);
        _promotion = new PromotionEndpoint(member, _clusterId);
        _leases = new PeerLeasesEndpoint(member);
        _status = new ClusterStatusEndpoint(member);
        _hashes = new PeerHashEndpoint(member, _clusterId);
        _downgrade = new DowngradeStatusEndpoint(member, _clusterId);
        _pieces = new PiecesEndpoint(member.ServePieces);
    }

    /// <summary>Serves the consoles of the other members; null for none.</summary>
    public SummaryEndpoint? Summary { get; init; }

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        if (!exchange.Origin.IsEmpty || (!exchange.IsTls && exchange.IsFromInsecurePage))
        {
            TextPage.Write(exchange, statusCode: 403, "the peer port serves no web page"u8); // By DNS rebinding, it could act as a member.
        }
        else if (!GoMux.TryRespond(exchange)
            && !GoMux.TryAddSlash(exchange, "/raft/stream/"u8)
            && !await _raft.TryHandleAsync(exchange))
        {
            await HandleOthersAsync(exchange);
        }
    }

    private ValueTask HandleOthersAsync(HttpExchange exchange)
    {
        if (exchange.Path.SequenceEqual("/members"u8))
        {
            HandleMembers(exchange);
        }
        else if (exchange.Path.SequenceEqual("/version"u8))
        {
            _version.Handle(exchange);
        }
        else if (exchange.Path.SequenceEqual(ClusterStatusEndpoint.Path))
        {
            return _status.HandlePeerAsync(exchange);
        }
        else if (Summary is not null && exchange.Path.SequenceEqual(SummaryEndpoint.Path))
        {
            Summary.Handle(exchange);
        }
        else if (exchange.Path.SequenceEqual(PiecesEndpoint.Path))
        {
            return _pieces.HandleAsync(exchange);
        }
        else if (_member.Version.Features.HasV3Api)
        {
            return HandleEtcd3PathAsync(exchange);
        }
        else
        {
            TextPage.NotFound(exchange);
        }

        return ValueTask.CompletedTask;
    }

    private ValueTask HandleEtcd3PathAsync(HttpExchange exchange)
    {
        if (exchange.Path.SequenceEqual("/leases"u8))
        {
            return _leases.HandleKeepAliveAsync(exchange);
        }

        if (exchange.Path.SequenceEqual("/leases/internal"u8))
        {
            return _leases.HandleTimeToLiveAsync(exchange);
        }

        if (exchange.Path.SequenceEqual(PeerHashEndpoint.Path))
        {
            return _hashes.HandleAsync(exchange);
        }

        if (exchange.Path.SequenceEqual(DowngradeStatusEndpoint.Path))
        {
            return _downgrade.HandleAsync(exchange);
        }

        if (exchange.Path.StartsWith(PromotionEndpoint.Prefix))
        {
            return _promotion.HandleAsync(exchange);
        }

        if (!GoMux.TryAddSlash(exchange, PromotionEndpoint.Prefix))
        {
            TextPage.NotFound(exchange);
        }

        return ValueTask.CompletedTask;
    }

    private void HandleMembers(HttpExchange exchange)
    {
        if (exchange.Method != RequestMethod.Get)
        {
            TextPage.MethodNotAllowed(exchange, "GET"u8);
            return;
        }

        _clusterId.AddTo(exchange);
        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        MembersJson.WriteForPeers(exchange.Body, _member.Cluster.Members.Values);
    }
}
