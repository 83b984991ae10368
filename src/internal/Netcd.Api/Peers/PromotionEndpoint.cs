using System.Globalization;
using System.Text;
using Netcd.Api.Members;
using Netcd.Api.V2.Members;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Raft;
using Netcd.Server;
using Netcd.Server.Cluster;

namespace Netcd.Api.Peers;

/// <summary>Serves <c>/members/promote/</c>, where members ask the leader to promote a learner.</summary>
/// <remarks>
/// Needs no token, since most etcd releases forward none. The member that was asked has checked its caller, and a peer could propose the
/// change anyway.
/// </remarks>
internal sealed class PromotionEndpoint(Member member, ClusterIdHeader clusterId)
{
    /// <summary>The path prefix of this endpoint. The rest of the path is a member ID in decimal.</summary>
    public static ReadOnlySpan<byte> Prefix => "/members/promote/"u8;

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method != RequestMethod.Post)
        {
            TextPage.MethodNotAllowed(exchange, "POST"u8);
            return;
        }

        clusterId.AddTo(exchange);
        var name = exchange.Path[Prefix.Length..];
        if (!ulong.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var id))
        {
            TextPage.Write(
                exchange,
                statusCode: 404,
                [.. "member "u8, .. name, .. " not found in cluster"u8]);
            return;
        }

        if (await member.Learners.PromoteAsync(new MemberId(id), isForwarded: true, exchange.Aborted) is MembershipResult.Failed failed)
        {
            var status = failed.Failure switch
            {
                MembershipFailure.IdNotFound or MembershipFailure.IdRemoved => 404,
                MembershipFailure.NotLearner or MembershipFailure.LearnerNotReady => 412,
                _ => 500,
            };
            TextPage.Write(exchange, status, Encoding.UTF8.GetBytes(MembershipErrors.CauseOf(failed.Failure)));
            return;
        }

        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        MembersJson.WriteForPeers(exchange.Body, member.Cluster.Members.Values);
    }
}
