using System.Globalization;
using System.Text;
using System.Text.Json;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;

namespace Netcd.Api.Peers;

/// <summary>Serves <c>/members/hashkv</c>, where members compare their v3 keys, as in etcd.</summary>
internal sealed class PeerHashEndpoint(Member member, ClusterIdHeader clusterId)
{
    private const int BodyBytesMax = 64 * 1024;

    public static ReadOnlySpan<byte> Path => "/members/hashkv"u8;

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method != RequestMethod.Get)
        {
            TextPage.MethodNotAllowed(exchange, "GET"u8);
            return;
        }

        if (clusterId.IsForeign(exchange))
        {
            TextPage.Write(exchange, statusCode: 412, "cluster ID mismatch"u8);
            return;
        }

        var body = await exchange.ReadBodyAsync(BodyBytesMax);
        if (body.Status != BodyStatus.Complete)
        {
            TextPage.Write(exchange, statusCode: 400, "error reading body"u8);
        }
        else if (!member.V3.IsKept)
        {
            TextPage.NotFound(exchange);
        }
        else if (IsFromEtcdToLearner(exchange))
        {
            TextPage.Write(exchange, statusCode: 503, "netcd: a learner takes no part in etcd's corruption checks"u8);
        }
        else if (ParseRevision(body.Bytes) is not { } revision)
        {
            TextPage.Write(exchange, statusCode: 400, "error unmarshalling request"u8);
        }
        else
        {
            await RespondAsync(exchange, revision);
        }
    }

    /// <summary>Parses as Go does: names ignore case, the last one wins, and null changes nothing.</summary>
    private static long? ParseRevision(ReadOnlyMemory<byte> body)
    {
        try
        {
            using var json = JsonDocument.Parse(body);
            return json.RootElement.ValueKind == JsonValueKind.Null ? 0 : json.RootElement.EnumerateObject()
                .Where(static field => field.Name.Equals("revision", StringComparison.OrdinalIgnoreCase))
                .Where(static field => field.Value.ValueKind != JsonValueKind.Null)
                .Aggregate(0L, static (_, field) => field.Value.GetInt64());
        }
        catch (Exception invalid) when (invalid is JsonException or InvalidOperationException or FormatException)
        {
            return null;
        }
    }

    /// <summary>Omits a zero, as Go does.</summary>
    private static string Field(string name, long value) =>
        value == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $",\"{name}\":{value}");

    /// <summary>With another hash, etcd would refuse to start, or raise the alarm CORRUPT. Without a hash, it only warns.</summary>
    /// <remarks>The learner compares the hashes itself, and reports a difference without stopping the voters.</remarks>
    private bool IsFromEtcdToLearner(HttpExchange exchange) =>
        exchange.Header("User-Agent"u8).StartsWith("Go-http-client"u8)
        && member.Cluster.Members.GetValueOrDefault(member.Id) is not { IsLearner: false };

    private async ValueTask RespondAsync(HttpExchange exchange, long revision)
    {
        var (hash, isFuture) = await member.V3.Hashes.ComputeForPeerAsync(revision, exchange.Aborted);
        if (hash is null)
        {
            TextPage.Write(
                exchange,
                statusCode: 400,
                isFuture ? "mvcc: required revision is a future revision"u8 : "mvcc: required revision has been compacted"u8);
            return;
        }

        clusterId.AddTo(exchange);
        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        var hashed = !member.Version.Features.HasHashRevision ? 0 : revision == 0 ? hash.Revision : revision;
        exchange.Write(Encoding.ASCII.GetBytes(
            $"{{\"header\":{{\"revision\":{hash.Revision}}}{Field("hash", hash.Hash)}{Field("compact_revision", hash.Compacted)}"
            + $"{Field("hash_revision", hashed)}}}"));
    }
}
