using System.Buffers;
using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.WebUtilities;
using Netcd.Api.V3.Calls;
using Netcd.GoText;
using Netcd.Http;

namespace Netcd.Api.V3.Gateway;

/// <summary>Writes errors in the JSON forms of etcd's gateway.</summary>
internal static class GatewayErrors
{
    /// <summary>Writes the error that ends a response stream.</summary>
    public static void WriteEnd(IBufferWriter<byte> output, Status status, bool isEtcd35)
    {
        var httpStatus = HttpStatus.Of(status.StatusCode, isEtcd35);
        var json = new GoJsonWriter(output);
        json.Raw("{\"error\":{\"grpc_code\":"u8);
        json.Number((long)status.StatusCode);
        json.Raw(",\"http_code\":"u8);
        json.Number((long)httpStatus);
        json.Raw(",\"message\":"u8);
        json.Text(Encoding.UTF8.GetBytes(status.Detail));
        json.Raw(",\"http_status\":"u8);
        json.Text(Encoding.UTF8.GetBytes(ReasonPhrases.GetReasonPhrase(httpStatus)));
        json.Raw("}}"u8); // No trailing newline, as in etcd.
        json.Flush();
    }

    /// <summary>
    /// Responds with the error of a failed call. As in etcd, it includes the trailer of the gRPC server behind the gateway.
    /// </summary>
    public static void PassOnRefusal(HttpExchange exchange, RpcException failure, bool isEtcd35)
    {
        exchange.AddTrailer("Grpc-Trailer-Content-Type"u8, "application/grpc"u8);
        Refuse(exchange, failure.Status, isEtcd35, RefusalReason.Of(failure));
    }

    /// <summary>Responds with an error of the gateway itself, such as a malformed request or an expired deadline.</summary>
    public static void Refuse(HttpExchange exchange, Status status, bool isEtcd35 = false, string? reason = null)
    {
        exchange.StatusCode = HttpStatus.Of(status.StatusCode, isEtcd35);
        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        WriteRefusal(exchange.Body, status, reason);
    }

    public static void WriteRefusal(IBufferWriter<byte> output, Status status, string? reason = null)
    {
        var text = Encoding.UTF8.GetBytes(status.Detail);
        var json = new GoJsonWriter(output);
        json.Raw("{\"error\":"u8);
        json.Text(text);
        json.Raw(",\"message\":"u8);
        json.Text(text);
        json.Raw(",\"code\":"u8);
        json.Number((long)status.StatusCode);
        if (reason is not null)
        {
            json.Raw(",\"reason\":"u8);
            json.Text(Encoding.UTF8.GetBytes(reason));
        }

        json.Raw("}"u8);
        json.Flush();
    }
}
