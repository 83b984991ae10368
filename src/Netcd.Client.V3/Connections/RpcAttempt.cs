using System.Collections.Concurrent;
using Google.Protobuf;
using Grpc.Core;
using Netcd.SharedSource.Clients;

namespace Netcd.Client.V3.Connections;

/// <summary>One attempt of a request at one endpoint.</summary>
/// <remarks>A request is serialized only once there is a connection. One that was never serialized was never sent.</remarks>
internal sealed class RpcAttempt(EndpointChannel channel, string token, bool requiresLeader, MonitoredCall call)
{
    private static readonly Marshaller<Outgoing> RequestMarshaller = new(Serialize, static _ => throw new NotSupportedException());

    public EndpointChannel Channel => channel;

    public string Token => token;

    public MonitoredCall Call => call;

    /// <summary>Whether the member has begun a response message, which it does only for a request that it has executed.</summary>
    public bool HasResponse { get; set; }

    public void AddHeaders<THeaders>(THeaders headers, Action<THeaders, string, string> add)
    {
        add(headers, "client-api-version", "3.5");
        if (token.Length > 0)
        {
            add(headers, "token", token);
        }

        if (requiresLeader)
        {
            add(headers, "hasleader", "true");
        }
    }

    public Task<T> UnaryAsync<T>(string service, string name, IMessage request, CancellationToken cancellationToken)
        where T : class, IMessage<T>, new() =>
        UnaryGrpcCall.SendAsync<T>(channel, channel.UrlOf(service, name), this, request, cancellationToken);

    /// <summary>Opens a stream in both directions. Its reader reports a failure.</summary>
    public RpcStream<T> Open<T>(string service, string name, CancellationToken lifetime)
        where T : class, IMessage<T>, new()
    {
        var duplex = channel.Streams.AsyncDuplexStreamingCall(
            MethodOf<T>(MethodType.DuplexStreaming, service, name), host: null, CreateOptions(lifetime));
        return new RpcStream<T>(
            duplex.ResponseStream, message => duplex.RequestStream.WriteAsync(new Outgoing(this, message), CancellationToken.None), duplex);
    }

    /// <summary>Sends the only request of a server stream and waits for the first response. The second token covers only that.</summary>
    public Task<RpcStream<T>> DownloadAsync<T>(
        string service, string name, IMessage request, CancellationToken lifetime, CancellationToken cancellationToken)
        where T : class, IMessage<T>, new()
    {
        var download = channel.Streams.AsyncServerStreamingCall(
            MethodOf<T>(MethodType.ServerStreaming, service, name), host: null, CreateOptions(lifetime), new(this, request));
        return new RpcStream<T>(download.ResponseStream, static _ => throw new NotSupportedException(), download)
            .StartAsync(cancellationToken);
    }

    public CallOptions CreateOptions(CancellationToken lifetime)
    {
        var metadata = new Metadata();
        AddHeaders(metadata, static (headers, name, value) => headers.Add(name, value));
        return new CallOptions(metadata, cancellationToken: lifetime);
    }

    /// <summary>Returns the same instance for each call of a method, because gRPC caches the method's URI by instance.</summary>
    private static Method<Outgoing, T> MethodOf<T>(MethodType type, string service, string name)
        where T : class, IMessage<T>, new() => Response<T>.Methods.GetOrAdd(
            name,
            static (name, method) => new(method.type, method.service, name, RequestMarshaller, Response<T>.Marshaller),
            (type, service));

    private static void Serialize(Outgoing outgoing, SerializationContext context)
    {
        outgoing.Attempt.Call.MarkSent();
        context.SetPayloadLength(outgoing.Message.CalculateSize());
        outgoing.Message.WriteTo(context.GetBufferWriter());
        context.Complete();
    }

    private sealed record Outgoing(RpcAttempt Attempt, IMessage Message);

    private static class Response<T>
        where T : class, IMessage<T>, new()
    {
        public static readonly ConcurrentDictionary<string, Method<Outgoing, T>> Methods = new();

        public static readonly Marshaller<T> Marshaller = new(static (_, _) => throw new NotSupportedException(), static context =>
        {
            var message = new T();
            message.MergeFrom(context.PayloadAsReadOnlySequence());
            return message;
        });
    }
}
