using Grpc.Core;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Watching;

/// <summary>The server refused or canceled a watch, so that it cannot resume.</summary>
/// <param name="response">The response that canceled the watch.</param>
public sealed class WatchCanceledException(WatchResponse response) : NetcdV3Exception(
    response.CompactRevision != 0 ? StatusCode.OutOfRange : StatusCode.FailedPrecondition,
    response.CompactRevision != 0 ? V3Errors.Compacted : response.CancelReason)
{
    /// <summary>The response that canceled the watch.</summary>
    public WatchResponse Response => response;

    /// <summary>The oldest revision that can still be watched, if events were compacted; otherwise zero.</summary>
    public long CompactRevision => response.CompactRevision;
}
