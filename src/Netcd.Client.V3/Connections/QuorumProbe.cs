using Google.Protobuf;
using Grpc.Core;
using Netcd.Client.V3.Messages;
using Netcd.SharedSource.Clients;

namespace Netcd.Client.V3.Connections;

/// <summary>The request of a health check: a linearizable read, which needs a leader, a quorum and a member that applies.</summary>
/// <remarks>
/// It counts a key that the application has used, and so may probably read. Without one it lists the members, which etcd 3.4 does
/// without a quorum.
/// </remarks>
internal sealed class QuorumProbe(UserToken login)
{
    private volatile ByteString? _key;

    /// <summary>Notes the key of a request, if it has one.</summary>
    public void NoteKeyOf(IMessage request)
    {
        var key = request switch
        {
            RangeRequest range => range.Key,
            PutRequest put => put.Key,
            WatchCreateRequest watch => watch.Key,
            _ => null,
        };
        if (_key is null && key is { IsEmpty: false })
        {
            _key = ByteString.CopyFrom(key.Span); // The caller may own the memory.
        }
    }

    /// <summary>Returns whether the member has served the probe, or refused it as a healthy member does. Never throws.</summary>
    public async Task<bool> SendAsync(EndpointChannel channel, CancellationToken cancellationToken)
    {
        var (key, token) = (_key, login.TokenForProbes);
        using var call = new MonitoredCall(monitor: null, isIdempotent: true, cancellationToken);
        var attempt = new RpcAttempt(channel, token, requiresLeader: true, call);
        try
        {
            await (key is null
                ? attempt.UnaryAsync<MemberListResponse>(
                    "etcdserverpb.Cluster", "MemberList", new MemberListRequest { Linearizable = true }, cancellationToken)
                : (Task)attempt.UnaryAsync<RangeResponse>(
                    "etcdserverpb.KV", "Range", new RangeRequest { Key = key, CountOnly = true }, cancellationToken))
                .ConfigureAwait(false);
            return true;
        }
        catch (RpcException failure)
        {
            var detail = failure.Status.Detail;
            if (detail == V3Errors.PermissionDenied)
            {
                _key = null;
            }

            login.OnProbeRefused(detail, token);
            return detail.StartsWith("etcdserver: ", StringComparison.Ordinal)
                && detail != V3Errors.Learner
                && !RetryRules.IsTransient(failure.Status)
                && failure.StatusCode is not (StatusCode.Unknown or StatusCode.Internal or StatusCode.DataLoss);
        }
    }
}
