using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Connections;

/// <summary>Makes a unary gRPC call directly over HTTP/2, which costs less than through Grpc.Net.Client.</summary>
/// <remarks>
/// A lease renewal is a stream with one request and one response, and is sent here too. Its request stream stays open until the response
/// has arrived, because etcd's grpc-proxy cancels the renewal when that stream ends.
/// </remarks>
internal static class UnaryGrpcCall
{
    /// <summary>The trailer in which netcd explains a refusal whose message must be etcd's.</summary>
    public const string ReasonTrailer = "netcd-reason";

    private const int FrameHeaderBytes = 5;
    private const string ContentType = "application/grpc";

    /// <summary>Sends a request and reads its response.</summary>
    /// <exception cref="RpcException">Any failure, also a cancellation. One of the connection is its debug exception.</exception>
    public static async Task<T> SendAsync<T>(
        EndpointChannel channel, Uri method, RpcAttempt attempt, IMessage message, CancellationToken cancellationToken)
        where T : class, IMessage<T>, new()
    {
        if (channel.BytesMax.Request is { } bytesMax && message.CalculateSize() is var bytes && bytes > bytesMax)
        {
            throw TooLarge("trying to send", bytes, bytesMax);
        }

        var responded = message is LeaseKeepAliveRequest
            ? new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
            : null;
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, method)
            {
                Version = HttpVersion.Version20,
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
                Content = new RequestFrame(attempt, message, keepsOpenUntil: responded?.Task),
            };
            request.Content.Headers.TryAddWithoutValidation("Content-Type", ContentType);
            request.Headers.TryAddWithoutValidation("TE", "trailers");
            attempt.AddHeaders(request.Headers, static (headers, name, value) => headers.TryAddWithoutValidation(name, value));
            using var response = await channel.Http.SendAsync(request, cancellationToken).ConfigureAwait(false);
            T? result = null;
            var status = StatusIn(response.Headers);
            if (status is null)
            {
                RequireGrpc(response);
                var body = await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
                result = await ReadAsync<T>(body, attempt, channel.BytesMax.Response, cancellationToken).ConfigureAwait(false);
                if (result is not null && responded is not null)
                {
                    // The lease is renewed, however the stream ends: the proxy reports a cancellation. Waiting avoids a reset.
                    responded.SetResult();
                    await body.CopyToAsync(Stream.Null, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    return result;
                }

                if (result is not null && await body.ReadAsync(new byte[1], cancellationToken).ConfigureAwait(false) > 0)
                {
                    throw new InvalidDataException("The response has more than one message.");
                }

                status = StatusIn(response.TrailingHeaders);
            }

            if (QuorumHeaderOf(message, result) is { } header)
            {
                channel.Monitor.RecordService(header.RaftTerm);
            }

            return status is { StatusCode: not StatusCode.OK } ? throw new RpcException(status.Value, ReasonIn(response.Headers))
                : status is not null && result is not null ? result
                : throw new RpcException(new Status(StatusCode.Unavailable, "the member ended the call without a whole response"));
        }
        catch (Exception failure) when (failure is not RpcException)
        {
            throw new RpcException(new Status(StatusCode.Internal, failure.Message, failure));
        }
        finally
        {
            responded?.TrySetResult();
        }
    }

    /// <summary>Returns the header of a response for which the member has needed its quorum; null for any other.</summary>
    private static ResponseHeader? QuorumHeaderOf(IMessage request, IMessage? response) => response switch
    {
        RangeResponse range when request is RangeRequest { Serializable: false } => range.Header,
        MemberListResponse list when request is MemberListRequest { Linearizable: true } => list.Header,
        PutResponse put => put.Header,
        DeleteRangeResponse delete => delete.Header,
        TxnResponse txn => txn.Header,
        LeaseGrantResponse grant => grant.Header,
        AuthenticateResponse login => login.Header,
        _ => null,
    };

    /// <summary>Reads the first message. Returns null if the response ends without one.</summary>
    private static async ValueTask<T?> ReadAsync<T>(Stream body, RpcAttempt attempt, int? bytesMax, CancellationToken cancellationToken)
        where T : class, IMessage<T>, new()
    {
        var header = new byte[FrameHeaderBytes];
        if (await body.ReadAtLeastAsync(header, FrameHeaderBytes, throwOnEndOfStream: false, cancellationToken).ConfigureAwait(false)
            < FrameHeaderBytes)
        {
            return null;
        }

        attempt.HasResponse = true;
        var length = BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(1));
        if (header[0] != 0 || length < 0)
        {
            throw new InvalidDataException("The response is compressed or larger than 2 GiB.");
        }

        if (length > bytesMax)
        {
            throw TooLarge("grpc: received", length, bytesMax.Value);
        }

        attempt.Call.RecordTransfer(length);
        var buffer = ArrayPool<byte>.Shared.Rent(length);
        var message = new T();
        try
        {
            await body.ReadExactlyAsync(buffer.AsMemory(0, length), cancellationToken).ConfigureAwait(false);
            message.MergeFrom(new ReadOnlySpan<byte>(buffer, 0, length));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }

        return message;
    }

    /// <summary>The words are those of gRPC for Go.</summary>
    private static RpcException TooLarge(string action, int bytes, int bytesMax) => new(new Status(
        StatusCode.ResourceExhausted,
        string.Create(CultureInfo.InvariantCulture, $"{action} message larger than max ({bytes} vs. {bytesMax})")));

    private static Status? StatusIn(HttpHeaders headers) => headers.NonValidated.TryGetValues("grpc-status", out var code)
        ? new Status(
            (StatusCode)int.Parse(code.ToString(), CultureInfo.InvariantCulture),
            headers.NonValidated.TryGetValues("grpc-message", out var text) ? Uri.UnescapeDataString(text.ToString()) : "")
        : null;

    private static Metadata ReasonIn(HttpHeaders headers) => headers.NonValidated.TryGetValues(ReasonTrailer, out var reason)
        ? new Metadata { { ReasonTrailer, Uri.UnescapeDataString(reason.ToString()) } }
        : Metadata.Empty;

    /// <summary>Maps the response of a plain HTTP server or proxy to a status, as gRPC specifies.</summary>
    private static void RequireGrpc(HttpResponseMessage response)
    {
        response.Content.Headers.NonValidated.TryGetValues("Content-Type", out var type);
        if (response.StatusCode != HttpStatusCode.OK || !type.ToString().StartsWith(ContentType, StringComparison.OrdinalIgnoreCase))
        {
            var status = (int)response.StatusCode switch
            {
                400 => StatusCode.Internal,
                401 => StatusCode.Unauthenticated,
                403 => StatusCode.PermissionDenied,
                404 => StatusCode.Unimplemented,
                429 or 502 or 503 or 504 => StatusCode.Unavailable,
                _ => StatusCode.Unknown,
            };
            throw new RpcException(new Status(status, $"the response is not gRPC: HTTP {(int)response.StatusCode}, content type '{type}'"));
        }
    }

    /// <summary>The request body. HTTP asks for it only once it has a connection, which marks the attempt as sent.</summary>
    private sealed class RequestFrame(RpcAttempt attempt, IMessage message, Task? keepsOpenUntil) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            attempt.Call.MarkSent();
            var length = message.CalculateSize();
            attempt.Call.RecordTransfer(length);

            // Not pooled: after a cancellation, the connection's writer may still read it.
            var frame = new byte[FrameHeaderBytes + length];
            BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), length);
            message.WriteTo(frame.AsSpan(FrameHeaderBytes));
            await stream.WriteAsync(frame, cancellationToken).ConfigureAwait(false);
            if (keepsOpenUntil is not null)
            {
                await stream.FlushAsync(cancellationToken).ConfigureAwait(false);
                await keepsOpenUntil.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
