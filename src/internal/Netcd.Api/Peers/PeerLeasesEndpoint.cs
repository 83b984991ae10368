using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;
using Netcd.Server.V3.Leases;
using Netcd.Wire;

namespace Netcd.Api.Peers;

/// <summary>
/// Serves <c>/leases</c> and <c>/leases/internal</c>, where members ask the leader about leases of the v3 API, as in etcd 3.4.
/// </summary>
internal sealed class PeerLeasesEndpoint(Member member)
{
    private const int BodyBytesMax = 1024 * 1024;

    /// <summary>Renews a lease for another member. Only the leader can do so.</summary>
    public ValueTask HandleKeepAliveAsync(HttpExchange exchange) => HandleAsync(exchange, async body =>
    {
        var lease = LeaseMessages.ReadRenewRequest(body.Span);
        member.Clients.ReportContention(); // A renewal waits for a read index, and so for the writes in flight.
        var time = await member.V3.LeaseTimes.RenewLocalAsync(lease, exchange.Aborted);
        return (time, time is null ? default : LeaseMessages.WriteRenewResponse(lease, time.SecondsLeft));
    });

    /// <summary>Returns the remaining TTL of a lease to another member.</summary>
    public ValueTask HandleTimeToLiveAsync(HttpExchange exchange) => HandleAsync(exchange, async body =>
    {
        var (lease, withKeys) = LeaseMessages.ReadTtlRequest(body.Span);
        var time = await member.V3.LeaseTimes.ReadForPeerAsync(lease, withKeys, exchange.Aborted);
        return (time, time is null ? default : LeaseMessages.WriteTtlResponse(lease, time));
    });

    private static async ValueTask HandleAsync(
        HttpExchange exchange, Func<ReadOnlyMemory<byte>, ValueTask<(LeaseTtl? Time, ReadOnlyMemory<byte> Response)>> handleAsync)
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
            var (time, response) = await handleAsync(body.Bytes);
            if (time is null)
            {
                TextPage.Write(exchange, statusCode: 400, "not a primary lessor"u8);
            }
            else if (time.IsNotFound)
            {
                TextPage.Write(exchange, statusCode: 404, "lease not found"u8);
            }
            else
            {
                exchange.AddHeader("Content-Type"u8, "application/protobuf"u8);
                exchange.Write(response.Span);
            }
        }
        catch (WireFormatException)
        {
            TextPage.Write(exchange, statusCode: 400, "error unmarshalling request"u8);
        }
    }
}
