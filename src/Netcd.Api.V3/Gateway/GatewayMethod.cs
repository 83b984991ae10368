using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Services;
using Netcd.Server.Stats;

namespace Netcd.Api.V3.Gateway;

/// <summary>A call with one request and one answer, as the gateway makes it.</summary>
internal delegate ValueTask<IMessage> UnaryCall(ReadOnlyMemory<byte> request, CallOrigin origin, CancellationToken cancellationToken);

/// <summary>A call with several requests or answers.</summary>
internal delegate Task StreamCall(
    IAsyncEnumerable<ReadOnlyMemory<byte>> requests, Func<IMessage, Task> sendAsync, CallOrigin origin, CancellationToken cancellationToken);

/// <summary>A method of a service that can be called as JSON.</summary>
/// <param name="Request">What the JSON is to be.</param>
/// <param name="Unary">Calls it; null if it is a stream.</param>
/// <param name="Stream">Calls it if it is one.</param>
internal sealed record GatewayMethod(MessageDescriptor Request, UnaryCall? Unary, StreamCall? Stream)
{
    /// <summary>What a client is told whose request is none: as in etcd it depends on whether there can be more than one.</summary>
    public StatusCode CodeOfMalformed { get; private init; } = StatusCode.InvalidArgument;

    public static GatewayMethod Of<TRequest, TAnswer>(
        ApiCalls calls, string path, MessageParser<TRequest> parser, MessageDescriptor type,
        Func<TRequest, CancellationToken, ValueTask<TAnswer>> callAsync)
        where TRequest : IMessage<TRequest>
        where TAnswer : IMessage =>
        Of(calls, path, parser, type, (TRequest request, CallOrigin _, CancellationToken cancellationToken) => callAsync(request, cancellationToken));

    /// <summary>For a call whose answer depends on the caller.</summary>
    public static GatewayMethod Of<TRequest, TAnswer>(
        ApiCalls calls, string path, MessageParser<TRequest> parser, MessageDescriptor type,
        Func<TRequest, CallOrigin, CancellationToken, ValueTask<TAnswer>> callAsync)
        where TRequest : IMessage<TRequest>
        where TAnswer : IMessage
    {
        var counts = calls.Counts.Of(path, "unary");
        return new GatewayMethod(type, CallAsync, Stream: null);

        async ValueTask<IMessage> CallAsync(ReadOnlyMemory<byte> bytes, CallOrigin origin, CancellationToken cancellationToken)
        {
            var request = Parse(calls, parser, bytes);
            counts.Receive();
            IMessage? answer = null;
            await calls.Rules.RunAsync(counts, origin, request, async () => answer = await callAsync(request, origin, cancellationToken));
            counts.Send();
            return answer!; // Set, or it would have thrown.
        }
    }

    public static GatewayMethod OfStream<TRequest, TAnswer>(
        ApiCalls calls, string path, MessageParser<TRequest> parser, MessageDescriptor type,
        Func<IAsyncEnumerable<TRequest>, Func<TAnswer, Task>, CancellationToken, Task> runAsync)
        where TRequest : IMessage<TRequest>
        where TAnswer : IMessage
    {
        var counts = calls.Counts.Of(path, "bidi_stream");
        return new GatewayMethod(type, Unary: null, (requests, sendAsync, origin, cancellationToken) => calls.Rules.RunAsync(
            counts,
            origin,
            request: null,
            () => calls.StreamLeader.RunAsync(
                origin,
                stopping => runAsync(requests.Select(request => Received(calls, counts, parser, request)), answer => SendAsync(counts, answer, sendAsync), stopping),
                cancellationToken)))
        {
            CodeOfMalformed = StatusCode.Unknown,
        };
    }

    /// <summary>For a call that has one request and several answers.</summary>
    public static GatewayMethod OfAnswers<TRequest, TAnswer>(
        ApiCalls calls, string path, MessageDescriptor type, TRequest request, Func<Func<TAnswer, Task>, CancellationToken, Task> runAsync)
        where TRequest : IMessage
        where TAnswer : IMessage
    {
        var counts = calls.Counts.Of(path, "server_stream");
        return new GatewayMethod(type, Unary: null, async (requests, sendAsync, origin, cancellationToken) =>
        {
            await using var asked = requests.GetAsyncEnumerator(cancellationToken);
            await asked.MoveNextAsync(); // It says nothing, and may be missing.
            counts.Receive();
            await calls.Rules.RunAsync(
                counts, origin, request, () => runAsync(answer => SendAsync(counts, answer, sendAsync), cancellationToken));
        });
    }

    private static TRequest Received<TRequest>(
        ApiCalls calls, MethodCounts counts, MessageParser<TRequest> parser, ReadOnlyMemory<byte> request)
        where TRequest : IMessage<TRequest>
    {
        counts.Receive();
        return Parse(calls, parser, request);
    }

    /// <summary>Refuses what a server of gRPC refuses before it looks at a request.</summary>
    private static TRequest Parse<TRequest>(ApiCalls calls, MessageParser<TRequest> parser, ReadOnlyMemory<byte> request)
        where TRequest : IMessage<TRequest>
    {
        if (request.Length > calls.MessageBytesMax)
        {
            throw new RpcException(MessageLimit.TooLong(request.Length, calls.MessageBytesMax));
        }

        try
        {
            return parser.ParseFrom(request.Span);
        }
        catch (InvalidProtocolBufferException tooDeep)
        {
            throw new RpcException(new Status(StatusCode.Internal, $"grpc: error unmarshalling request: {tooDeep.Message}"));
        }
    }

    private static Task SendAsync<TAnswer>(MethodCounts counts, TAnswer answer, Func<IMessage, Task> sendAsync)
        where TAnswer : IMessage
    {
        counts.Send();
        return sendAsync(answer);
    }
}
