using Grpc.Core;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Watching;

/// <summary>A watch cannot resume: the server refused or canceled it, or the cluster no longer has the history that it follows.</summary>
public sealed class WatchCanceledException : NetcdV3Exception
{
    /// <summary>Creates the exception for a response of the server.</summary>
    /// <param name="response">The response that canceled the watch.</param>
    public WatchCanceledException(WatchResponse response)
        : this(response, response.CompactRevision != 0 ? V3Errors.Compacted : response.CancelReason)
    {
    }

    private WatchCanceledException(WatchResponse response, string message)
        : base(response.CompactRevision != 0 ? StatusCode.OutOfRange : StatusCode.FailedPrecondition, message) => Response = response;

    /// <summary>The response that canceled the watch.</summary>
    public WatchResponse Response { get; }

    /// <summary>
    /// If events were compacted, the oldest revision that can still be watched. If the cluster was restored, its revision. In both cases,
    /// list the keys again. Otherwise zero.
    /// </summary>
    public long CompactRevision => Response.CompactRevision;

    /// <summary>Sets <see cref="CompactRevision"/>, so that a caller who lists again after a compaction does so here too.</summary>
    internal static WatchCanceledException AfterRestore(ResponseHeader now, long seenRevision)
    {
        var reason = $"the cluster was restored or replaced: the watch has seen revision {seenRevision} of another history, and the "
            + $"cluster is at {now.Revision}. List the keys again, and start a new watch";
        return new(new WatchResponse { Header = now, Canceled = true, CompactRevision = now.Revision, CancelReason = reason }, reason);
    }
}
