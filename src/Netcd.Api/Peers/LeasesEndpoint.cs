using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;
using Netcd.Server.Leases;
using Netcd.Wire;

namespace Netcd.Api.Peers;

/// <summary>
/// Serves <c>/leases</c> and <c>/leases/internal</c>, where members ask the leader about leases of the v3 API, as in etcd 3.4.
/// </summary>
internal sealed class LeasesEndpoint(Member member)
{
    private const int BodyBytesMax = 1024 * 1024;

    /// <summary>Somebody's lease is to live on; only the leader would know it.</summary>
    public ValueTask HandleKeepAliveAsync(HttpExchange exchange) => HandleAsync(exchange, async body =>
    {
        var lease = LeaseMessages.ReadRenewal(body.Span);
        var time = await member.V3.LeaseTimes.RenewHereAsync(lease, exchange.Aborted);
        return (time, time is null ? default : LeaseMessages.WriteRenewed(lease, time.SecondsLeft));
    });

    /// <summary>Somebody asks how long a lease has to live.</summary>
    public ValueTask HandleTimeToLiveAsync(HttpExchange exchange) => HandleAsync(exchange, async body =>
    {
        var (lease, withKeys) = LeaseMessages.ReadQuestion(body.Span);
        var time = await member.V3.LeaseTimes.ReadForMemberAsync(lease, withKeys, exchange.Aborted);
        return (time, time is null ? default : LeaseMessages.WriteTime(lease, time));
    });

    private static async ValueTask HandleAsync(
        HttpExchange exchange, Func<ReadOnlyMemory<byte>, ValueTask<(LeaseTime? Time, ReadOnlyMemory<byte> Answer)>> answerAsync)
    {
        if (exchange.Method != RequestMethod.Post)
        {
            TextPage.MethodNotAllowed(exchange, allow: default);
            return;
        }

        var body = await exchange.ReadBodyAsync(BodyBytesMax);
        if (body.Status != BodyStatus.Complete)
        {
            TextPage.Write(exchange, statusCode: 400, "error reading body"u8);
            return;
        }

        try
        {
            var (time, answer) = await answerAsync(body.Bytes);
            if (time is null)
            {
                TextPage.Write(exchange, statusCode: 400, "not a primary lessor"u8);
            }
            else if (time.IsGone)
            {
                TextPage.Write(exchange, statusCode: 404, "lease not found"u8);
            }
            else
            {
                exchange.AddHeader("Content-Type"u8, "application/protobuf"u8);
                exchange.Write(answer.Span);
            }
        }
        catch (WireFormatException)
        {
            TextPage.Write(exchange, statusCode: 400, "error unmarshalling request"u8);
        }
    }
}
