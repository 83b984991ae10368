extern alias V3Client;

using Netcd.Host.Ports;
using Netcd.Raft;
using Netcd.Server.Lifecycle;
using Netcd.Server.Startup.Rejoining;
using Netcd.Transport;
using Netcd.Transport.Inquiry;
using V3Client::Netcd.Client.V3;

namespace Netcd.Rejoining;

/// <summary>Reads and changes a running cluster's membership through one member: over v3, or over v2 where v3 does not serve.</summary>
/// <remarks>etcd 2.3 has no v3. And v2 has users of its own, and lists the members without a login or a quorum.</remarks>
internal sealed class RejoinClient : IRejoinClient, IDisposable
{
    public const int ResponseBytesMax = 1024 * 1024;
    public const string UrlAdvice = "give the client URL of a running member, such as http://10.0.0.1:2379";

    /// <summary>The key of the read that proves a quorum. It need not exist.</summary>
    public const string QuorumKey = "health";

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    private readonly HostUrl _url;
    private readonly IPeerTls _tls;
    private readonly LoginFile? _login;
    private readonly TimeSpan _silenceTimeout;
    private readonly V2RejoinClient _v2;
    private IMembersApi _api;
    private bool _lacksLeader;
    private bool _isV3Denied;

    /// <param name="url">A member's client URL.</param>
    /// <param name="tls">The TLS settings for an https URL.</param>
    /// <param name="login">The credentials; null for none.</param>
    /// <param name="electionTimeout">The timeout of a request follows it.</param>
    public RejoinClient(HostUrl url, IPeerTls tls, LoginFile? login, TimeSpan electionTimeout)
    {
        _url = url;
        _tls = tls;
        _login = login;
        _silenceTimeout = PeerTimeouts.Extend(TimeSpan.FromSeconds(5), electionTimeout); // As for a connection between peers.
        _v2 = new V2RejoinClient(url, tls, login, TimeoutFor(electionTimeout));
        _api = new V3RejoinClient(url, tls, login, TimeoutFor(electionTimeout));
    }

    /// <summary>At least 15 s: enough to connect, and for a member's own request timeout, which has two election timeouts.</summary>
    public static TimeSpan TimeoutFor(TimeSpan electionTimeout) => 3 * PeerTimeouts.Extend(TimeSpan.FromSeconds(5), electionTimeout);

    public Task<string?> PingAsync(CancellationToken cancellationToken) => _v2.PingAsync(cancellationToken);

    public Task<RemoteCluster> ListAsync(CancellationToken cancellationToken) =>
        CallAsync(api => api.ListAsync(cancellationToken), cancellationToken);

    public Task<string?> AddAsync(IEnumerable<string> peerUrls, bool asStandby, CancellationToken cancellationToken) =>
        ChangeAsync(api => api.AddAsync(peerUrls, asStandby, cancellationToken), cancellationToken);

    public Task<string?> RemoveAsync(MemberId member, CancellationToken cancellationToken) => _lacksLeader
        ? Task.FromResult<string?>($"{_url} has no leader") // The list came from v2, which does not show whether this is a standby.
        : ChangeAsync(api => api.RemoveAsync(member, cancellationToken), cancellationToken);

    /// <summary>Makes a linearizable read. Returns the reason to retry if it fails for lack of a quorum, otherwise null.</summary>
    public async Task<string?> CheckQuorumAsync(CancellationToken cancellationToken) => await CallAsync(
        api => api is V3RejoinClient v3 ? v3.LacksQuorumAsync(cancellationToken) : _v2.LacksQuorumAsync(cancellationToken),
        cancellationToken) ? $"{_url} has no leader" : null;

    /// <summary>Returns whether the cluster is connected to a member. Without that view, it asks at the member's own peer URLs.</summary>
    /// <remarks>This process responds at none of them, since it does not serve yet.</remarks>
    public async Task<bool> IsRunningAsync(RemoteMember member, IClusterInquiry inquiry, CancellationToken cancellationToken)
    {
        if (await _v2.ReadViewAsync(member.Id, cancellationToken) is { } view)
        {
            return view.Reporter == $"{member.Id}"
                || (view.IsConnected && (view.IsFromNetcd || !await IsSilentAtLeaderAsync(member.Id, view, cancellationToken)));
        }

        var lists = await Task.WhenAll(member.PeerUrls.Select(url => inquiry.GetMembersAsync(url, ProbeTimeout, cancellationToken)));
        return lists.Any(listed => listed?.Members.Any(row => row.Id == member.Id) == true);
    }

    public void Dispose() => _v2.Dispose();

    /// <summary>Returns true on proof that a member hangs: a running one responds to each of the leader's heartbeats.</summary>
    /// <remarks>That this machine cannot reach the member proves nothing. It may only have a copy of the member's flags.</remarks>
    private async Task<bool> IsSilentAtLeaderAsync(MemberId member, PeerView ofContact, CancellationToken cancellationToken)
    {
        if (ofContact.IsFromLeader)
        {
            return await StaysSilentAsync(_v2, member, ofContact, cancellationToken);
        }

        foreach (var other in (await ListAsync(cancellationToken)).Members.Where(other => other.Id != member))
        {
            foreach (var clientUrl in other.ClientUrls)
            {
                if (!HostUrl.TryParse(clientUrl, out var url, out _) || url.Scheme is not ("http" or "https"))
                {
                    continue;
                }

                using var client = new V2RejoinClient(url, _tls, login: null, _silenceTimeout);
                if (await client.ReadViewAsync(member, cancellationToken) is { IsFromLeader: true } view && view.Reporter == $"{other.Id}")
                {
                    return await StaysSilentAsync(client, member, view, cancellationToken);
                }
            }
        }

        return false;
    }

    private async Task<bool> StaysSilentAsync(V2RejoinClient leader, MemberId member, PeerView first, CancellationToken cancellationToken)
    {
        for (var waited = TimeSpan.Zero; waited < _silenceTimeout; waited += ProbeTimeout)
        {
            await Task.Delay(ProbeTimeout, cancellationToken);
            if (await leader.ReadViewAsync(member, cancellationToken) is not { IsFromLeader: true } view || view.Reporter != first.Reporter
                || (view.IsFromNetcd ? view.IsConnected : view.ReceivedBytes != first.ReceivedBytes))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>An etcd member with v3 users refuses a change over v2 with a bare 500, so the reason is what v3 has said.</summary>
    private async Task<string?> ChangeAsync(Func<IMembersApi, Task<string?>> change, CancellationToken cancellationToken)
    {
        var reason = await CallAsync(change, cancellationToken);
        return reason is not null && _isV3Denied ? $"{reason}, and v3 has refused the request {LoginFile.AdviceFor(_login)}" : reason;
    }

    private async Task<T> CallAsync<T>(Func<IMembersApi, Task<T>> call, CancellationToken cancellationToken)
    {
        try
        {
            _lacksLeader = false;
            return await call(_api);
        }
        catch (NetcdV3Exception failure) when (V3RejoinClient.LacksLeader(failure))
        {
            _lacksLeader = true;
            return await _v2.IsServedAsync(cancellationToken)
                ? await call(_v2)
                : throw new NoLeaderException($"{_url} has no leader: {failure.Message}");
        }
        catch (NetcdV3Exception failure)
        {
            if (!await ServesV2Async(failure, cancellationToken))
            {
                throw new MemberStartException(V3RejoinClient.IsDenied(failure)
                    ? $"--rejoin: {_url} refused the request: {failure.Message} {LoginFile.AdviceFor(_login)}"
                    : $"--rejoin: {_url} serves no v2 API, and v3 failed: {failure.Message}; is it a client URL? ({UrlAdvice})");
            }

            _isV3Denied = V3RejoinClient.IsDenied(failure);
            return await call(_api = _v2);
        }
    }

    /// <summary>Lets v2 explain a failed connection, unless v3 had a response: that port may serve only gRPC.</summary>
    private async Task<bool> ServesV2Async(NetcdV3Exception ofV3, CancellationToken cancellationToken)
    {
        try
        {
            return await _v2.IsServedAsync(cancellationToken);
        }
        catch (MemberStartException) when (V3RejoinClient.IsDenied(ofV3))
        {
            return false;
        }
    }
}
