using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace Netcd.Api.V3.Services;

/// <summary>
/// Refuses a message that is too long in the words of a gRPC server in Go, which tell how long it may be. The framework for gRPC has the same
/// limit, for what comes later in a stream, and says less.
/// </summary>
internal static class MessageLimit
{
    private const int PrefixBytes = 5; // Whether the message is compressed, and its length.

    /// <summary>Puts this before the handler of calls.</summary>
    /// <param name="others">The handler that gets the calls within the limit.</param>
    /// <param name="bytesMax">How long a message may be.</param>
    public static RequestDelegate Before(RequestDelegate others, int bytesMax) => context => context.Request.Path.Value switch
    {
        // Their clients may say nothing for long.
        "/etcdserverpb.Watch/Watch" or "/etcdserverpb.Lease/LeaseKeepAlive" => others(context),
        _ => CheckAsync(context, others, bytesMax),
    };

    private static async Task CheckAsync(HttpContext context, RequestDelegate others, int bytesMax)
    {
        var body = context.Request.BodyReader;
        var read = await body.ReadAtLeastAsync(PrefixBytes);
        var bytes = LengthOf(read.Buffer);
        body.AdvanceTo(read.Buffer.Start); // All of it is read again.
        if (bytes > bytesMax)
        {
            await SkipAsync(body, bytes + PrefixBytes); // Else the client would hear of a broken connection, and not why.
            CallStatus.Refuse(context.Response, TooLong(bytes, bytesMax));
            return;
        }

        await others(context);
    }

    /// <summary>What a client is told whose message is too long.</summary>
    public static Status TooLong(long bytes, int bytesMax) =>
        new(StatusCode.ResourceExhausted, $"grpc: received message larger than max ({bytes} vs. {bytesMax})");

    private static async Task SkipAsync(PipeReader body, long bytes)
    {
        while (bytes > 0)
        {
            var read = await body.ReadAsync();
            bytes -= read.Buffer.Length;
            body.AdvanceTo(read.Buffer.End);
            if (read.IsCompleted)
            {
                return;
            }
        }
    }

    private static long LengthOf(in ReadOnlySequence<byte> body)
    {
        Span<byte> prefix = stackalloc byte[PrefixBytes];
        if (body.Length < PrefixBytes)
        {
            return 0;
        }

        body.Slice(0, PrefixBytes).CopyTo(prefix);
        return BinaryPrimitives.ReadUInt32BigEndian(prefix[1..]);
    }
}
