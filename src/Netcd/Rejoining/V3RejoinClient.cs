extern alias V3Client;

using Grpc.Core;
using Netcd.Host.Ports;
using Netcd.Platform.Tls;
using Netcd.Raft;
using Netcd.Server.Startup.Rejoining;
using Netcd.Transport;
using Netcd.Transport.Inquiry;
using V3Client::Netcd.Client.V3;
using V3Client::Netcd.Client.V3.Messages;

namespace Netcd.Rejoining;

/// <summary>Reads and changes a running cluster's membership through one member's v3 API.</summary>
/// <remarks>Throws a <see cref="NetcdV3Exception"/> if the members cannot be listed, or if the caller may not change them.</remarks>
internal sealed class V3RejoinClient(HostUrl url, IPeerTls tls, LoginFile? login, TimeSpan timeout) : IRejoinClient
{
    /// <summary>Whether lists need a quorum. Not by default: the cluster may need the rejoining member for one.</summary>
    public bool IsLinearizable { get; init; }

    public static bool IsDenied(NetcdV3Exception failure) =>
        failure.Status is StatusCode.PermissionDenied or StatusCode.Unauthenticated
        || failure.Message == V3Errors.UserEmpty
        || failure.Message.StartsWith("etcdserver: authentication failed", StringComparison.Ordinal);

    public static bool LacksLeader(NetcdV3Exception failure) => failure.Status == StatusCode.DeadlineExceeded
        || (failure.Status == StatusCode.Unavailable && failure.Message.Contains("etcdserver: ", StringComparison.Ordinal)
            && !failure.Message.Contains("not capable", StringComparison.Ordinal)
            && !failure.Message.Contains("learner", StringComparison.Ordinal));

    /// <summary>Sends nothing: the first request throws if the member is unreachable.</summary>
    public Task<string?> PingAsync(CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    public async Task<RemoteCluster> ListAsync(CancellationToken cancellationToken)
    {
        var request = new MemberListRequest { Linearizable = IsLinearizable };
        var list = await SendAsync((client, stop) => client.Members.ListAsync(request, stop), cancellationToken);
        var members = list.Members.Select(static row => new RemoteMember
        {
            Id = new(row.ID),
            Name = row.Name,
            PeerUrls = [.. row.PeerURLs],
            ClientUrls = [.. row.ClientURLs],
            IsLearner = row.IsLearner,
        });
        return new RemoteCluster(new ClusterId(list.Header?.ClusterId ?? 0), [.. members]);
    }

    public Task<string?> AddAsync(IEnumerable<string> peerUrls, bool asStandby, CancellationToken cancellationToken) => ChangeAsync(
        (client, stop) => client.Members.AddAsync(new MemberAddRequest { PeerURLs = { peerUrls }, IsLearner = asStandby }, stop),
        alreadyDone: "etcdserver: Peer URLs already exists",
        cancellationToken);

    public Task<string?> RemoveAsync(MemberId member, CancellationToken cancellationToken) => ChangeAsync(
        (client, stop) => client.Members.RemoveAsync(new MemberRemoveRequest { ID = member.Value }, stop),
        alreadyDone: "etcdserver: member not found",
        cancellationToken);

    /// <summary>Returns whether a linearizable read fails for lack of a quorum. Other refusals, such as an alarm's, do not count.</summary>
    public async Task<bool> LacksQuorumAsync(CancellationToken cancellationToken)
    {
        try
        {
            await SendAsync((client, stop) => client.GetAsync(RejoinClient.QuorumKey, stop), cancellationToken);
            return false;
        }
        catch (NetcdV3Exception failure) when (!IsDenied(failure))
        {
            return LacksLeader(failure);
        }
    }

    /// <param name="change">Sends the request.</param>
    /// <param name="alreadyDone">The refusal that follows an earlier attempt which timed out, but was applied.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    private async Task<string?> ChangeAsync<T>(
        Func<NetcdV3Client, CancellationToken, Task<T>> change, string alreadyDone, CancellationToken cancellationToken)
    {
        try
        {
            await SendAsync(change, cancellationToken);
            return null;
        }
        catch (NetcdV3Exception failure) when (!IsDenied(failure) && failure.Status != StatusCode.Unimplemented)
        {
            return failure.Message == alreadyDone ? null : $"{url} returned {failure.Reason ?? failure.Message}";
        }
    }

    /// <summary>Makes one attempt. The client would retry until its timeout, also at a member that has no v3.</summary>
    private async Task<T> SendAsync<T>(Func<NetcdV3Client, CancellationToken, Task<T>> send, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        NetcdV3Exception? transient = null;
        using var client = new NetcdV3Client(new NetcdV3ClientOptions
        {
            Endpoints = [new Uri(url.ToString())],
            UserName = login?.Decode().User,
            Password = login?.Decode().Password,
            ConnectTimeout = timeout,
            RequestTimeout = timeout,
            ResponseBytesMax = RejoinClient.ResponseBytesMax,
            HealthCheckInterval = Timeout.InfiniteTimeSpan,
            Wrap = UseOwnTls,
            OnTransientFailure = failure =>
            {
                transient = failure;
                stop.Cancel();
            },
        });
        try
        {
            return await send(client, stop.Token);
        }
        catch (OperationCanceledException) when (transient is not null && !cancellationToken.IsCancellationRequested)
        {
            throw transient;
        }
    }

    /// <summary>The member's TLS flags also limit versions and cipher suites, for which the client has no options.</summary>
    private HttpMessageHandler UseOwnTls(HttpMessageHandler handler) =>
        HttpClientTls.Apply(tls.Begin(url.Host).Options, (SocketsHttpHandler)handler, url.IsSecure);
}
