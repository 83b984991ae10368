using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Platform;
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

    private static ReadOnlyMemory<byte>? NotLeader => null;

    /// <summary>Renews leases for another member. Only the leader can do so.</summary>
    public ValueTask HandleKeepAliveAsync(HttpExchange exchange) => HandleAsync(exchange, async body =>
    {
        var request = LeaseMessages.ReadRenewRequest(body.Span);
        member.Clients.ReportContention(); // A renewal waits for a read index, and so for the writes in flight.
        ValueTask<LeaseTtl[]?> renewing;
        using (RunQueue.Enter())
        {
            renewing = member.V3.LeaseTimes.RenewLocalAsync(request, CancellationToken.None); // The read index has a timeout.
        }

        var renewed = await renewing;
        return renewed is null ? NotLeader : LeaseMessages.WriteRenewResponse(request.Leases[0], renewed);
    });

    /// <summary>Returns the remaining TTL of a lease to another member.</summary>
    public ValueTask HandleTimeToLiveAsync(HttpExchange exchange) => HandleAsync(exchange, async body =>
    {
        var (lease, withKeys) = LeaseMessages.ReadTtlRequest(body.Span);
        var time = await member.V3.LeaseTimes.ReadForPeerAsync(lease, withKeys, exchange.Aborted);
        return time is null ? NotLeader : time.IsNotFound ? ReadOnlyMemory<byte>.Empty : LeaseMessages.WriteTtlResponse(lease, time);
    });

    private static async ValueTask HandleAsync(
        HttpExchange exchange, Func<ReadOnlyMemory<byte>, ValueTask<ReadOnlyMemory<byte>?>> handleAsync)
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
            if (await handleAsync(body.Bytes) is not { } response)
            {
                TextPage.Write(exchange, statusCode: 400, "not a primary lessor"u8);
            }
            else if (response.IsEmpty)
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
