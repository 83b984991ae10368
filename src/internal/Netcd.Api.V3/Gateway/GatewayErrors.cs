using System.Buffers;
using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.WebUtilities;
using Netcd.Api.V3.Calls;
using Netcd.GoText;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Raft;

namespace Netcd.Api.V3.Gateway;

/// <summary>Writes errors in the JSON forms of etcd's gateway, which differ by version.</summary>
/// <param name="features">Those of the version that the member reports.</param>
internal readonly struct GatewayErrors(EtcdFeatures features)
{
    public int HttpStatusOf(StatusCode code) => HttpStatus.Of(code, features);

    /// <summary>Writes the error that ends a response stream.</summary>
    public void WriteEnd(IBufferWriter<byte> output, Status status)
    {
        if (features.HasProtoJsonGateway)
        {
            output.Write("{\"error\":"u8);
            WriteRefusal(output, status);
            output.Write("}\n"u8);
            return;
        }

        var httpStatus = HttpStatusOf(status.StatusCode);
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

    public void RefusePath(HttpExchange exchange)
    {
        if (features.HasProtoJsonGateway)
        {
            Refuse(exchange, new Status(StatusCode.NotFound, "Not Found"));
        }
        else
        {
            TextPage.Write(exchange, statusCode: 404, "Not Found"u8);
        }
    }

    public void RefuseHttpMethod(HttpExchange exchange)
    {
        if (features.HasProtoJsonGateway)
        {
            Refuse(exchange, new Status(StatusCode.Unimplemented, "Method Not Allowed"));
        }
        else
        {
            TextPage.MethodNotAllowed(exchange, allow: default);
        }
    }

    /// <summary>Responds with the error of a call, or of the gateway itself, such as a malformed request.</summary>
    public void Refuse(HttpExchange exchange, Status status, string? reason = null)
    {
        exchange.StatusCode = HttpStatusOf(status.StatusCode);
        exchange.AddHeader("Content-Type"u8, "application/json"u8);

        // The status stays 503 if there was no memory for the request's body. The code must then tell the client to try again.
        WriteRefusal(exchange.Body, exchange.StatusCode == 503 ? new Status(StatusCode.Unavailable, status.Detail) : status, reason);
    }

    public void WriteRefusal(IBufferWriter<byte> output, Status status, string? reason = null)
    {
        var text = Encoding.UTF8.GetBytes(status.Detail);
        var json = new GoJsonWriter(output);
        if (features.HasProtoJsonGateway)
        {
            json.Raw("{\"code\":"u8);
            json.Number((long)status.StatusCode);
            json.Raw(",\"message\":"u8);
            json.Text(text);
        }
        else
        {
            json.Raw("{\"error\":"u8);
            json.Text(text);
            json.Raw(",\"message\":"u8);
            json.Text(text);
            json.Raw(",\"code\":"u8);
            json.Number((long)status.StatusCode);
        }

        if (reason is not null)
        {
            json.Raw(",\"reason\":"u8);
            json.Text(Encoding.UTF8.GetBytes(reason));
        }

        json.Raw("}"u8);
        json.Flush();
    }
}
