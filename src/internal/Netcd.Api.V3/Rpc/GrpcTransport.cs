using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Methods;
using Netcd.Api.V3.Responses;
using Netcd.Http.Connections;
using Netcd.Platform;

namespace Netcd.Api.V3.Rpc;

/// <summary>gRPC's framing on one HTTP/2 stream: each message has a prefix with a compression flag and its length.</summary>
internal sealed class GrpcTransport(HttpContext context, V3Method method, int requestBytesMax, RequestMemory memory) : ICallTransport
{
    private const int PrefixBytes = 5;

    /// <summary>A larger request is decoded on the thread pool.</summary>
    private const int InlineBytesMax = 32 << 10;

    /// <summary>Buffers the responses of a stream. Kestrel's HTTP/2 may spin for as long as it holds unflushed bytes.</summary>
    private readonly PooledBuffer? _buffer = method.HasResponseStream ? new() : null;

    public bool IsReset { get; private set; }

    public async ValueTask<ReadOnlyMemory<byte>?> ReceiveAsync(CancellationToken cancellationToken)
    {
        var body = context.Request.BodyReader;
        using var buffered = memory.Reserve();
        while (true)
        {
#pragma warning disable CA2012 // After AsTask, the variable holds another ValueTask.
            var reading = body.ReadAsync(cancellationToken);
#pragma warning restore CA2012
            if (method.HasRequestStream && !reading.IsCompletedSuccessfully)
            {
                // A reset is how clients end a stream. An exception through all layers would cost more than a renewal.
                var waiting = reading.AsTask();
                await ((Task)waiting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                IsReset = waiting.Exception?.InnerException is IOException;
                reading = new(waiting);
            }

            if (IsReset)
            {
                return null;
            }

            var read = await reading;
            var (isCompressed, length) = ReadPrefix(read.Buffer);
            var excess = read.Buffer.Length - PrefixBytes - length;
            try
            {
                var received = Math.Min(read.Buffer.Length, length); // Count the bytes received, not the declared length.
                buffered.Resize(length <= requestBytesMax ? 2 * received : throw RpcErrors.RequestTooLarge(length, requestBytesMax));
            }
            catch (RpcException)
            {
                body.AdvanceTo(read.Buffer.Start);
                await SkipAsync(body, PrefixBytes + length, cancellationToken); // Otherwise the client sees a reset instead of the status.
                throw;
            }

            if (method.HasRequestStream ? excess >= 0 : excess == 0 && read.IsCompleted)
            {
                await RunQueue.LeaveAsync(when: length > InlineBytesMax || isCompressed || (excess > 0 && RunQueue.IsSliceOver));
                var message = read.Buffer.Slice(PrefixBytes, length).ToArray();
                body.AdvanceTo(read.Buffer.GetPosition(PrefixBytes + length));
                return isCompressed ? GrpcCompression.Decompress(context.Request.Headers.GrpcEncoding, message, requestBytesMax) : message;
            }

            var isEmpty = read.Buffer.IsEmpty;
            body.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            if (excess > 0)
            {
                throw RpcErrors.Malformed("the call has more than one request message");
            }

            if (read.IsCompleted)
            {
                return isEmpty ? null : throw RpcErrors.Malformed("unexpected EOF");
            }
        }
    }

    public async ValueTask SendAsync(V3Response response, CancellationToken cancellationToken)
    {
        await RunQueue.LeaveAsync(when: response.IsLarge);
        if (!context.Response.HasStarted)
        {
            await context.Response.StartAsync(CancellationToken.None);
        }

        IBufferWriter<byte> output = _buffer is null ? context.Response.BodyWriter : _buffer;
        for (var prefixBytes = PrefixBytes; ; prefixBytes = 0)
        {
            var chunk = output.GetMemory(prefixBytes + response.NextChunkBytes);
            if (prefixBytes > 0)
            {
                chunk.Span[0] = 0;
                BinaryPrimitives.WriteUInt32BigEndian(chunk.Span[1..], (uint)response.Length);
            }

            output.Advance(prefixBytes + await response.WriteChunkAsync(chunk[prefixBytes..]));
            if (response.IsComplete)
            {
                return;
            }

            await FlushAsync(cancellationToken);
        }
    }

    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var body = context.Response.BodyWriter;
        if (_buffer is not null)
        {
            body.Write(_buffer.Written);
            _buffer.Clear();
        }

        if ((await body.FlushAsync(cancellationToken)).IsCompleted)
        {
            throw new OperationCanceledException("The client is gone.");
        }
    }

    /// <summary>Returns a length of 0 while the prefix is incomplete.</summary>
    private static (bool IsCompressed, long Length) ReadPrefix(in ReadOnlySequence<byte> body)
    {
        if (body.Length < PrefixBytes)
        {
            return default;
        }

        Span<byte> prefix = stackalloc byte[PrefixBytes];
        body.Slice(0, PrefixBytes).CopyTo(prefix);
        return (prefix[0] != 0, BinaryPrimitives.ReadUInt32BigEndian(prefix[1..]));
    }

    private static async Task SkipAsync(PipeReader body, long bytes, CancellationToken cancellationToken)
    {
        for (var isCompleted = false; bytes > 0 && !isCompleted;)
        {
            var read = await body.ReadAsync(cancellationToken);
            (bytes, isCompleted) = (bytes - read.Buffer.Length, read.IsCompleted);
            body.AdvanceTo(read.Buffer.End);
        }
    }
}
