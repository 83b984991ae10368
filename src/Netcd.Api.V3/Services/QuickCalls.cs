using System.Buffers;
using System.Buffers.Binary;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Netcd.Api.V3.Answers;
using Netcd.Api.V3.Calls;
using Netcd.Mvcc.Requests;
using Netcd.Raft;
using Netcd.Raft.Wire;
using Netcd.Server;
using Netcd.Server.Stats;

namespace Netcd.Api.V3.Services;

/// <summary>
/// Answers ranges and puts, which are nearly all that clients ask, from the bytes of the request to those of the answer. Whatever is
/// unusual about a call, and all that is to be refused before it is carried out, is left to the framework for gRPC. Thread-safe.
/// </summary>
/// <remarks>
/// A client ends a call itself when its deadline has passed. Each wait here ends by itself, so deadlines need no timers.
/// </remarks>
internal sealed class QuickCalls(Member member, KeyCalls keys, AnswerHeaders headers, V3Options options)
{
    private const int SerializableField = 7;

    private readonly MethodCounts _ranges = member.V3.CallCounts.Of("/etcdserverpb.KV/Range", "unary");
    private readonly MethodCounts _puts = member.V3.CallCounts.Of("/etcdserverpb.KV/Put", "unary");

    /// <summary>Puts this before what answers all other calls.</summary>
    public RequestDelegate Before(RequestDelegate others) => context =>
        context.Request.ContentType != CallStatus.ContentType ? others(context)
        : context.Request.Path.Value switch
        {
            "/etcdserverpb.KV/Range" => RangeAsync(context, others),
            "/etcdserverpb.KV/Put" => PutAsync(context, others),
            _ => others(context),
        };

    private async Task RangeAsync(HttpContext context, RequestDelegate others)
    {
        var body = await ReadAsync(context.Request);
        if (!TryUnderstandRange(body, out var request, out var isSerializable))
        {
            await LeaveAsync(context, body, others);
            return;
        }

        context.Request.BodyReader.AdvanceTo(body.End);
        using var call = new QuickCall(context, _ranges);
        try
        {
            // A large range may wait behind others, and is not read for a client that has given up. Asking for the token has its cost.
            var found = await keys.FindAsync(request, isSerializable, request.Keys.IsOneKey ? CancellationToken.None : context.RequestAborted);
            await context.Response.StartAsync();
            await StoredAnswers.WriteAsync(context.Response.BodyWriter, headers, found);
            call.Succeed();
        }
        catch (RpcException refused)
        {
            call.Refuse(refused.Status);
        }
        catch (OperationCanceledException) when (!context.Response.HasStarted)
        {
            call.Refuse(Status.DefaultCancelled);
        }
    }

    private async Task PutAsync(HttpContext context, RequestDelegate others)
    {
        var body = await ReadAsync(context.Request);
        if (!TryUnderstandPut(body, out var message))
        {
            await LeaveAsync(context, body, others);
            return;
        }

        context.Request.BodyReader.AdvanceTo(body.End);
        using var call = new QuickCall(context, _puts);
        try
        {
            var put = await keys.PutAsync(message);
            await context.Response.StartAsync();
            await StoredAnswers.WriteAsync(context.Response.BodyWriter, headers, put);
            call.Succeed();
        }
        catch (RpcException refused)
        {
            call.Refuse(refused.Status);
        }
    }

    /// <summary>Reads all that the client sends, up to what is too much.</summary>
    private async ValueTask<ReadOnlySequence<byte>> ReadAsync(HttpRequest request)
    {
        while (true)
        {
            var read = await request.BodyReader.ReadAsync();
            if (read.IsCompleted || read.Buffer.Length > options.MessageBytesMax)
            {
                return read.Buffer;
            }

            request.BodyReader.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        }
    }

    private static Task LeaveAsync(HttpContext context, ReadOnlySequence<byte> body, RequestDelegate others)
    {
        context.Request.BodyReader.AdvanceTo(body.Start, body.End);
        return others(context);
    }

    private bool TryUnderstandRange(in ReadOnlySequence<byte> body, out RangeRequest request, out bool isSerializable)
    {
        (request, isSerializable) = (null!, false); // Nobody looks at it then.
        if (!TryGetMessage(body, out var message))
        {
            return false;
        }

        try
        {
            request = KeyRequestCodec.DecodeRange(message);
            isSerializable = IsSerializable(message);
        }
        catch (WireFormatException)
        {
            return false;
        }

        return message.Length <= options.MessageBytesMax
            && MayServe(isForLearners: isSerializable)
            && !request.Keys.Key.IsEmpty
            && !request.KeysOnly
            && request.Order is >= SortOrder.None and <= SortOrder.Descending
            && request.Target is >= SortTarget.Key and <= SortTarget.Value;
    }

    private bool TryUnderstandPut(in ReadOnlySequence<byte> body, out byte[] message)
    {
        message = [];
        if (!TryGetMessage(body, out var sent))
        {
            return false;
        }

        try
        {
            message = sent.ToArray();
            var put = KeyRequestCodec.DecodePut(message); // As the applier does: what is malformed must not get into the log.
            return sent.Length <= options.MessageBytesMax && MayServe(isForLearners: false) && !put.Key.IsEmpty && !put.KeepsValue && !put.KeepsLease;
        }
        catch (WireFormatException)
        {
            return false;
        }
    }

    /// <summary>Finds the message if the body is exactly one.</summary>
    private static bool TryGetMessage(in ReadOnlySequence<byte> body, out ReadOnlySpan<byte> message)
    {
        var bytes = body.IsSingleSegment ? body.FirstSpan : body.ToArray();
        message = bytes.Length < MessagePrefix.Bytes ? default : bytes[MessagePrefix.Bytes..];
        return bytes.Length >= MessagePrefix.Bytes && bytes[0] == 0 && BinaryPrimitives.ReadUInt32BigEndian(bytes[1..]) == message.Length;
    }

    /// <summary>What a learner does not serve, and what clients may refuse to wait for, is for <see cref="CallRules"/>.</summary>
    private bool MayServe(bool isForLearners) => (isForLearners || !member.IsLearner) && member.Progress.Leader != MemberId.None;

    private static bool IsSerializable(ReadOnlySpan<byte> range)
    {
        var isSerializable = false;
        var reader = new ProtoReader(range);
        while (reader.Next())
        {
            if (reader.Field == SerializableField)
            {
                isSerializable = reader.Bool();
            }
            else
            {
                reader.Skip();
            }
        }

        return isSerializable;
    }
}
