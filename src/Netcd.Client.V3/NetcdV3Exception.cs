using Grpc.Core;

namespace Netcd.Client.V3;

/// <summary>A v3 request failed. The message of a refusal is the server's; <see cref="V3Errors"/> lists the common ones.</summary>
/// <param name="status">The gRPC status code.</param>
/// <param name="message">What failed.</param>
/// <param name="cause">The failure of the connection, if there was one.</param>
public class NetcdV3Exception(StatusCode status, string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>The gRPC status code. It is <see cref="StatusCode.DeadlineExceeded"/> if the request timeout expired.</summary>
    public StatusCode Status => status;

    /// <summary>The endpoint of the last attempt.</summary>
    public Uri? Endpoint { get; init; }

    /// <summary>Why netcd refused a change of members and what to do, if the message does not say so; otherwise null.</summary>
    public string? Reason { get; init; }

    /// <summary>Whether the request was a write with an unknown outcome. The client never repeats such a write.</summary>
    public bool MayHaveBeenApplied { get; init; }

    /// <summary>Whether a later request may succeed: members were unreachable, slow or without a leader.</summary>
    public bool IsTransient => status is StatusCode.Unavailable or StatusCode.DeadlineExceeded;
}
