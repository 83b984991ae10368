using System.Buffers;
using System.IO.Pipelines;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Netcd.Api.V3.Answers;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Watching;
using Netcd.Http.Connections;
using Netcd.Server.Stats;

namespace Netcd.Api.V3.Services;

/// <summary><c>etcdserverpb.Watch</c>.</summary>
internal sealed class WatchService(WatchCalls watches, StreamLeader leader, CallCounts calls) : Messages.Watch.WatchBase
{
    public override Task Watch(
        IAsyncStreamReader<WatchRequest> requestStream, IServerStreamWriter<WatchResponse> responseStream, ServerCallContext context) =>
        leader.RunAsync(
            CallInterceptor.OriginOf(context),
            cancellationToken => watches.RunAsync(
                requestStream.ReadAllAsync(cancellationToken),
                new Output(context.GetHttpContext().Response, calls.Of(context.Method, "bidi_stream"), cancellationToken),
                cancellationToken),
            context.CancellationToken);

    /// <summary>Writes answers without the framework for gRPC, which would encode each of them anew.</summary>
    /// <remarks>Answers are held back here: Kestrel's HTTP/2 may spin on a thread for as long as it has bytes that were not flushed.</remarks>
    private sealed class Output(HttpResponse response, MethodCounts counts, CancellationToken cancellationToken) : IWatchOutput
    {
        private readonly PooledBuffer _held = new();
        private PipeWriter? _body;

        public async ValueTask SendAsync(ReadOnlyMemory<byte> answer)
        {
            cancellationToken.ThrowIfCancellationRequested(); // The framework may have ended the answer.
            if (_body is null)
            {
                await response.StartAsync(cancellationToken);
                _body = response.BodyWriter;
            }

            var target = _held.GetSpan(MessagePrefix.Bytes + answer.Length);
            MessagePrefix.Write(target, answer.Length);
            answer.Span.CopyTo(target[MessagePrefix.Bytes..]);
            _held.Advance(MessagePrefix.Bytes + answer.Length);
            counts.Send();
        }

        public Task FlushAsync()
        {
            cancellationToken.ThrowIfCancellationRequested();
            var body = _body!; // Set by the first answer.
            body.Write(_held.Written);
            _held.Clear();
            return body.FlushAsync(cancellationToken).AsTask();
        }
    }
}
