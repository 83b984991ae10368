using Netcd.Api.V3.Responses;

namespace Netcd.Api.V3.Calls;

/// <summary>Carries the messages of one call: over gRPC, as JSON, or over a WebSocket. One reader and one writer at a time.</summary>
internal interface ICallTransport
{
    /// <summary>Whether the requests of a stream have ended because the client has canceled it.</summary>
    bool IsReset => false;

    /// <summary>Returns the next request as protobuf, or null at the end. The call owns the bytes.</summary>
    ValueTask<ReadOnlyMemory<byte>?> ReceiveAsync(CancellationToken cancellationToken);

    /// <summary>Writes a response. In a stream it may be buffered until the next flush.</summary>
    ValueTask SendAsync(V3Response response, CancellationToken cancellationToken);

    /// <summary>Flushes buffered responses. A slow client delays it: this is the backpressure.</summary>
    Task FlushAsync(CancellationToken cancellationToken);
}
