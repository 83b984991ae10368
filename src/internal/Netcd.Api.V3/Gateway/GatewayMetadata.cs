using System.Text;
using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Http;

namespace Netcd.Api.V3.Gateway;

/// <summary>Reads gRPC metadata from HTTP headers.</summary>
internal static class GatewayMetadata
{
    private static readonly byte[] LeaderHeader = Encoding.ASCII.GetBytes($"Grpc-Metadata-{CallMetadata.LeaderHeader}");

    /// <returns>False if the timeout is malformed.</returns>
    public static bool TryRead(HttpExchange exchange, out CallMetadata origin, out Status problem)
    {
        var timeout = Encoding.UTF8.GetString(exchange.Header("Grpc-Timeout"u8));
        var isValid = CallDeadline.TryParse(timeout, out var deadline);
        problem = isValid ? Status.DefaultSuccess : new Status(StatusCode.InvalidArgument, $"invalid grpc-timeout: {timeout}");
        origin = new CallMetadata
        {
            RequiresLeader = exchange.Header(LeaderHeader).SequenceEqual("true"u8),
            ForwardsToLeader = exchange.Header("Grpc-Metadata-netcd-forward"u8).SequenceEqual("true"u8),
            Deadline = deadline,
            Remote = exchange.RemoteEndPoint,
            ConnectionMemory = exchange.ConnectionMemory,
            CommonNames = exchange.ClientCommonNames,
            IsRelayed = !exchange.ClientCommonNames.IsEmpty && exchange.IsRelayed,
            IgnoresCertificate = exchange.ClientCommonName is null, // One without a name counts as none here, as in etcd.
            TraceParent = ReadTraceField(exchange, "Grpc-Metadata-Traceparent"u8),
            TraceState = ReadTraceField(exchange, "Grpc-Metadata-Tracestate"u8),
            ReadCredentials = () => ReadCredentials(exchange),
        };
        return isValid;
    }

    /// <summary>etcd needs the prefix of metadata, but an instrumented HTTP client sends the field without it.</summary>
    private static string? ReadTraceField(HttpExchange exchange, ReadOnlySpan<byte> name) => !CallSpan.IsEnabled ? null
        : Encoding.ASCII.GetString(
            exchange.Header(name) is { IsEmpty: false } value ? value : exchange.Header(name["Grpc-Metadata-"u8.Length..]));

    /// <summary>A browser cannot set headers in a WebSocket handshake, so it sends the subprotocols <c>Bearer, TOKEN</c>.</summary>
    private static byte[] ReadCredentials(HttpExchange exchange) =>
        exchange.Header("Grpc-Metadata-Token"u8) is { IsEmpty: false } token ? token.ToArray()
        : exchange.Header("Authorization"u8) is { IsEmpty: false } authorization ? authorization.ToArray()
        : exchange.Header("Sec-WebSocket-Protocol"u8) is var protocols && protocols.StartsWith("Bearer,"u8)
            ? protocols["Bearer,"u8.Length..].Trim((byte)' ').ToArray()
        : [];
}
