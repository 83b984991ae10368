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
    /// <summary>Writes what comes where another answer was to come.</summary>
    public static void WriteEnd(IBufferWriter<byte> output, Status status)
    {
        var httpStatus = HttpStatus.Of(status.StatusCode);
        var json = new GoJsonWriter(output);
        json.Raw("{\"error\":{\"grpc_code\":"u8);
        json.Number((long)status.StatusCode);
        json.Raw(",\"http_code\":"u8);
        json.Number((long)httpStatus);
        json.Raw(",\"message\":"u8);
        json.Text(Encoding.UTF8.GetBytes(status.Detail));
        json.Raw(",\"http_status\":"u8);
        json.Text(Encoding.UTF8.GetBytes(ReasonPhrases.GetReasonPhrase(httpStatus)));
        json.Raw("}}"u8); // Without the end of a line, as in etcd.
        json.Flush();
    }

    /// <summary>Answers a call that was refused: as in etcd with the trailer of the server behind the gateway.</summary>
    public static void PassOnRefusal(HttpExchange exchange, Status status)
    {
        exchange.AddTrailer("Grpc-Trailer-Content-Type"u8, "application/grpc"u8);
        Refuse(exchange, status);
    }

    /// <summary>Answers what was no call, or came too late to be one.</summary>
    public static void Refuse(HttpExchange exchange, Status status)
    {
        exchange.StatusCode = HttpStatus.Of(status.StatusCode);
        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        WriteRefusal(exchange.Body, status);
    }

    public static void WriteRefusal(IBufferWriter<byte> output, Status status)
    {
        var text = Encoding.UTF8.GetBytes(status.Detail);
        var json = new GoJsonWriter(output);
        json.Raw("{\"error\":"u8);
        json.Text(text);
        json.Raw(",\"message\":"u8);
        json.Text(text);
        json.Raw(",\"code\":"u8);
        json.Number((long)status.StatusCode);
        json.Raw("}"u8);
        json.Flush();
    }
}
