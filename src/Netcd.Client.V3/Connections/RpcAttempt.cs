using System.Collections.Concurrent;
using Google.Protobuf;
using Grpc.Core;

namespace Netcd.Client.V3.Connections;

/// <summary>One attempt of a request at one endpoint. It records whether the request may have left this process.</summary>
/// <remarks>A request is serialized only once there is a connection. One that was never serialized was never sent.</remarks>
internal sealed class RpcAttempt(EndpointChannel channel, string token, bool requiresLeader)
{
    private const int Unsent = 0;
    private const int Sent = 1;
    private const int Abandoned = 2;

    private static readonly Marshaller<Outgoing> RequestMarshaller = new(Serialize, static _ => throw new NotSupportedException());

    private int _state;

    /// <summary>Whether the member has begun a response message, which it does only for a request that it has executed.</summary>
    public bool HasResponse { get; set; }

    /// <summary>Prevents a late send, and returns whether the request was sent before.</summary>
    public bool Abandon() => Interlocked.CompareExchange(ref _state, Abandoned, Unsent) == Sent;

    /// <summary>Records that the request is about to be written to a connection.</summary>
    /// <exception cref="OperationCanceledException">The attempt was abandoned, so the request must not be written.</exception>
    public void MarkSent()
    {
        if (Interlocked.CompareExchange(ref _state, Sent, Unsent) == Abandoned)
        {
            throw new OperationCanceledException("The attempt was abandoned.");
        }
    }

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

    /// <summary>Opens a stream, sends the request and waits for the first response. The token covers only these steps.</summary>
    public async Task<RpcStream<T>> OpenAsync<T>(string service, string name, IMessage request, CancellationToken cancellationToken)
        where T : class, IMessage<T>, new()
    {
        var call = channel.Streams.AsyncDuplexStreamingCall(
            MethodOf<T>(MethodType.DuplexStreaming, service, name), host: null, CreateOptions());
        var stream = new RpcStream<T>(
            call.ResponseStream, message => call.RequestStream.WriteAsync(new Outgoing(this, message), CancellationToken.None), call);

        // A failed write is reported by the read, which has the status of the call.
        _ = stream.TrySendAsync(request);
        return await stream.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends the only request of a server stream and waits for the first response.</summary>
    public Task<RpcStream<T>> DownloadAsync<T>(string service, string name, IMessage request, CancellationToken cancellationToken)
        where T : class, IMessage<T>, new()
    {
        var call = channel.Streams.AsyncServerStreamingCall(
            MethodOf<T>(MethodType.ServerStreaming, service, name), host: null, CreateOptions(), new(this, request));
        return new RpcStream<T>(call.ResponseStream, static _ => throw new NotSupportedException(), call).StartAsync(cancellationToken);
    }

    private CallOptions CreateOptions()
    {
        var metadata = new Metadata();
        AddHeaders(metadata, static (headers, name, value) => headers.Add(name, value));
        return new CallOptions(metadata);
    }

    /// <summary>Returns the same instance for each call of a method, because gRPC caches the method's URI by instance.</summary>
    private static Method<Outgoing, T> MethodOf<T>(MethodType type, string service, string name)
        where T : class, IMessage<T>, new() => Response<T>.Methods.GetOrAdd(
            name,
            static (name, method) => new(method.type, method.service, name, RequestMarshaller, Response<T>.Marshaller),
            (type, service));

    private static void Serialize(Outgoing outgoing, SerializationContext context)
    {
        outgoing.Attempt.MarkSent();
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
