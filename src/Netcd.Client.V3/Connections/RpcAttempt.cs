using System.Collections.Concurrent;
using Google.Protobuf;
using Grpc.Core;

namespace Netcd.Client.V3.Connections;

/// <summary>One attempt of a request at one endpoint. It records whether the request may have left this process.</summary>
/// <remarks>gRPC serializes a request only after it has a connection. A request that was never serialized was never sent.</remarks>
internal sealed class RpcAttempt(CallInvoker invoker, Metadata headers)
{
    private const int Unsent = 0;
    private const int Sent = 1;
    private const int Abandoned = 2;

    private static readonly Marshaller<Outgoing> RequestMarshaller = new(Serialize, static _ => throw new NotSupportedException());

    private int _state;

    /// <summary>Prevents a late send, and returns whether the request was sent before.</summary>
    public bool Abandon() => Interlocked.CompareExchange(ref _state, Abandoned, Unsent) == Sent;

    public async Task<T> UnaryAsync<T>(string service, string name, IMessage request, CancellationToken cancellationToken)
        where T : class, IMessage<T>, new()
    {
        using var call = invoker.AsyncUnaryCall(
            MethodOf<T>(MethodType.Unary, service, name), host: null, OptionsOf(cancellationToken), new Outgoing(this, request));
        return await call.ResponseAsync.ConfigureAwait(false);
    }

    /// <summary>Opens a stream, sends the request and waits for the first response. The token covers only these steps.</summary>
    public async Task<RpcStream<T>> OpenAsync<T>(string service, string name, IMessage request, CancellationToken cancellationToken)
        where T : class, IMessage<T>, new()
    {
        var call = invoker.AsyncDuplexStreamingCall(
            MethodOf<T>(MethodType.DuplexStreaming, service, name), host: null, OptionsOf(CancellationToken.None));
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
        var call = invoker.AsyncServerStreamingCall(
            MethodOf<T>(MethodType.ServerStreaming, service, name), host: null, OptionsOf(CancellationToken.None), new(this, request));
        return new RpcStream<T>(call.ResponseStream, static _ => throw new NotSupportedException(), call).StartAsync(cancellationToken);
    }

    private CallOptions OptionsOf(CancellationToken cancellationToken) => new(headers, cancellationToken: cancellationToken);

    /// <summary>Returns the same instance for each call of a method, because gRPC caches the method's URI by instance.</summary>
    private static Method<Outgoing, T> MethodOf<T>(MethodType type, string service, string name)
        where T : class, IMessage<T>, new() => Response<T>.Methods.GetOrAdd(
            name,
            static (name, method) => new(method.type, method.service, name, RequestMarshaller, Response<T>.Marshaller),
            (type, service));

    private static void Serialize(Outgoing outgoing, SerializationContext context)
    {
        if (Interlocked.CompareExchange(ref outgoing.Attempt._state, Sent, Unsent) == Abandoned)
        {
            throw new OperationCanceledException("The attempt was abandoned.");
        }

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
