using System.Net;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Netcd.Api.V3.Calls;
using Netcd.Http.Tls;
using Netcd.Server.Stats;

namespace Netcd.Api.V3.Services;

/// <summary>Has what holds for all calls hold for those over gRPC. What does not exist yet says so.</summary>
internal sealed class CallInterceptor(CallRules rules, CallCounts calls) : Interceptor
{
    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        var counts = calls.Of(context.Method, "unary");
        counts.Receive();
        TResponse? answer = null;
        await RunAsync(counts, request, context, async () => answer = await continuation(request, context));
        counts.Send();
        return answer!; // Set, or it would have thrown.
    }

    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation)
    {
        var counts = calls.Of(context.Method, "server_stream");
        counts.Receive();
        return RunAsync(counts, request, context, () => continuation(request, new CountedWriter<TResponse>(responseStream, counts), context));
    }

    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation)
    {
        var counts = calls.Of(context.Method, "bidi_stream");
        return RunAsync(counts, request: null, context, () => continuation(
            new CountedReader<TRequest>(requestStream, counts), new CountedWriter<TResponse>(responseStream, counts), context));
    }

    /// <summary>The caller's address, credentials and deadline.</summary>
    public static CallOrigin OriginOf(ServerCallContext context)
    {
        var http = context.GetHttpContext();
        return new CallOrigin
        {
            NeedsLeader = context.RequestHeaders.GetValue(CallOrigin.LeaderHeader) == "true",
            Deadline = context.Deadline,
            Remote = http.Connection.RemoteIpAddress is { } address ? new IPEndPoint(address, http.Connection.RemotePort) : null,
            CommonNames = http.Features.Get<TlsPeer>()?.CommonNames ?? [],
            ReadCredentials = () => Encoding.UTF8.GetBytes(
                context.RequestHeaders.GetValue("token") ?? context.RequestHeaders.GetValue("authorization") ?? ""), // Clients of etcd use the first.
        };
    }

    private async Task RunAsync(MethodCounts counts, object? request, ServerCallContext context, Func<Task> runAsync)
    {
        try
        {
            await rules.RunAsync(counts, OriginOf(context), request as IMessage, runAsync);
        }
        catch (RpcException missing) when (missing.StatusCode == StatusCode.Unimplemented)
        {
            throw Refusals.NotYet(context.Method); // It came to the generated class, of which nothing overrides this method.
        }
    }

    private sealed class CountedReader<T>(IAsyncStreamReader<T> inner, MethodCounts counts) : IAsyncStreamReader<T>
    {
        public T Current => inner.Current;

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            if (!await inner.MoveNext(cancellationToken))
            {
                return false;
            }

            counts.Receive();
            return true;
        }
    }

    private sealed class CountedWriter<T>(IServerStreamWriter<T> inner, MethodCounts counts) : IServerStreamWriter<T>
    {
        public WriteOptions? WriteOptions
        {
            get => inner.WriteOptions;
            set => inner.WriteOptions = value;
        }

        public Task WriteAsync(T message)
        {
            counts.Send();
            return inner.WriteAsync(message);
        }

        public Task WriteAsync(T message, CancellationToken cancellationToken)
        {
            counts.Send();
            return inner.WriteAsync(message, cancellationToken);
        }
    }
}
