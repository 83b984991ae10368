using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Methods;
using Netcd.Raft;

namespace Netcd.Api.V3.Gateway;

/// <summary>The requests of one HTTP body or WebSocket message, transcoded to protobuf.</summary>
internal sealed class GatewayRequests
{
    /// <summary>The parser's maximum memory per JSON token.</summary>
    private const long TokenBytes = 64;

    private readonly Queue<ReadOnlyMemory<byte>> _messages;
    private readonly int _bytesMax;

    /// <exception cref="GatewayException">The first JSON value is not a valid request for the method.</exception>
    /// <exception cref="RpcException">There is not enough memory to parse it.</exception>
    public GatewayRequests(V3Method method, ReadOnlySpan<byte> json, int bytesMax, RequestMemory.Share memory, EtcdFeatures features)
    {
        var tokens = json.Count((byte)',') + json.Count((byte)':') + (2L * (json.Count((byte)'{') + json.Count((byte)'[')));
        tokens += method.HasRequestStream ? json.Count("null"u8) : 0; // Each is a request, and they need no separator.
        memory.Resize((2L * json.Length) + (TokenBytes * tokens));
        var (type, reader) = (method.Descriptor.InputType, new JsonMessageReader(features.HasProtoJsonGateway));
        _messages = new(method.HasRequestStream ? reader.ReadAll(type, json) : [reader.Read(type, json)]);
        _bytesMax = bytesMax;
        memory.Resize(json.Length + (TokenBytes * _messages.Count));
    }

    /// <summary>The status for malformed JSON. As in etcd, it depends on whether the requests are a stream.</summary>
    public static Status StatusOf(GatewayException malformed, V3Method method) =>
        new(method.HasRequestStream ? StatusCode.Unknown : StatusCode.InvalidArgument, malformed.Message);

    /// <summary>Returns the next request, or null at the end.</summary>
    public ReadOnlyMemory<byte>? Next()
    {
        if (!_messages.TryDequeue(out var message))
        {
            return null;
        }

        return message.Length <= _bytesMax ? message : throw RpcErrors.RequestTooLarge(message.Length, _bytesMax);
    }
}
