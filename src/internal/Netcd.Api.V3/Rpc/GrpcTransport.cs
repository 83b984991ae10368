using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Methods;
using Netcd.Api.V3.Responses;
using Netcd.Http.Connections;
using Netcd.Http.Http2;
using Netcd.Platform;

namespace Netcd.Api.V3.Rpc;

/// <summary>gRPC's framing on one HTTP/2 stream: each message has a prefix with a compression flag and its length.</summary>
internal sealed class GrpcTransport(HttpContext context, V3Method method, int requestBytesMax, RequestMemory memory, LargeSlices large)
    : ICallTransport
{
    private const int PrefixBytes = 5;

    /// <summary>A larger request is decoded on the thread pool, and a larger response waits its turn.</summary>
    private const int InlineBytesMax = 32 << 10;

    /// <summary>The slice that is being filled. Kestrel's HTTP/2 may spin for as long as it holds unflushed bytes.</summary>
    private readonly PooledBuffer _slice = new();
    private int? _sliceBytes; // Measured only for more than the smallest slice.

    public bool IsReset { get; private set; }

    /// <summary>Only a thread with a run queue sends its slice at once.</summary>
    private static bool NeedsTurn => !RunQueue.IsOpen || RunQueue.IsBulkTurnOver;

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
        if (!context.Response.HasStarted)
        {
            await context.Response.StartAsync(CancellationToken.None);
        }

        if (response.Length > InlineBytesMax && NeedsTurn)
        {
            await (_slice.Written.IsEmpty ? ValueTask.CompletedTask : FlushSliceAsync(cancellationToken));
            await RunQueue.BulkTurnAsync(when: true, method.StreamsChanges);
        }

        try
        {
            WritePrefix(response.Length);
            await response.WriteSliceAsync(_slice, RoomFor(response));
            if (!response.IsComplete)
            {
                await SendRestAsync(response, cancellationToken);
            }
        }
        finally
        {
            response.Release();
        }

        if (!method.HasResponseStream)
        {
            WriteSlice(); // It leaves with the trailers.
        }
    }

    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        await FlushSliceAsync(cancellationToken);
        await RunQueue.LeaveAsync(when: !method.BeginsInline); // The flush has ended on the thread that read the window update.
    }

    /// <summary>Flushes the first slice and sends the others. The last may stay buffered.</summary>
    private async ValueTask SendRestAsync(V3Response response, CancellationToken cancellationToken)
    {
        var events = method.StreamsChanges ? 1 : 0;
        Http2Slices.AddSlicedEvents(context, events);
        try
        {
            for (var sentBytes = 0; !response.IsComplete;)
            {
                if (!_slice.Written.IsEmpty)
                {
                    sentBytes = _slice.Written.Length;
                    await FlushSliceAsync(cancellationToken);
                }

                await RunQueue.BulkTurnAsync(when: NeedsTurn, method.StreamsChanges);
                await response.Requester.WaitForChunkTurnAsync(sentBytes);

                // Watchers that stop reading are common, and would use the large slices up.
                using var ahead = method.StreamsChanges ? null : large.TryTake(context, response.BytesLeft);
                if (ahead is null)
                {
                    await response.WriteSliceAsync(_slice, RoomFor(response));
                    continue;
                }

                sentBytes = ahead.Bytes;
                await response.WriteSliceAsync(ahead, ahead.Bytes);
                cancellationToken.ThrowIfCancellationRequested();
                ahead.Commit();
                await FlushBodyAsync(cancellationToken);
            }
        }
        finally
        {
            Http2Slices.AddSlicedEvents(context, -events);
        }
    }

    private void WritePrefix(long length)
    {
        var prefix = _slice.GetSpan(PrefixBytes + (int)Math.Min(length, Slices.BytesMin));
        prefix[0] = 0;
        BinaryPrimitives.WriteUInt32BigEndian(prefix[1..], (uint)length);
        _slice.Advance(PrefixBytes);
    }

    private int RoomFor(V3Response response)
    {
        var filledBytes = _slice.Written.Length;
        var isSmall = filledBytes + response.BytesLeft <= Slices.BytesMin;
        var sliceBytes = isSmall ? Slices.BytesMin : _sliceBytes ??= Http2Slices.Measure(context);
        return Math.Max(sliceBytes - filledBytes, 0);
    }

    private void WriteSlice()
    {
        Http2Slices.Write(context, _slice.Written);
        _slice.Clear();
        _sliceBytes = null;
    }

    private ValueTask FlushSliceAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        WriteSlice();
        return FlushBodyAsync(cancellationToken);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask FlushBodyAsync(CancellationToken cancellationToken)
    {
        if ((await context.Response.BodyWriter.FlushAsync(cancellationToken)).IsCompleted)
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
