using Grpc.Core;
using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Diagnostics;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Watching;

/// <summary>A watch that resumes after connection failures, at any member, without a gap or a duplicate.</summary>
/// <remarks>
/// The first response has <see cref="WatchResponse.Created"/> set and no events. The events of one revision are always in one
/// response. The enumeration ends only with an exception: <see cref="WatchCanceledException"/> reports a compaction or a refusal.
/// </remarks>
public sealed class ResumingWatch : IAsyncEnumerable<WatchResponse>
{
    /// <summary>The watch ID of a response to a progress request.</summary>
    private const long AllWatches = -1;

    private static readonly string[] TokenErrors = [V3Errors.InvalidToken, V3Errors.OldAuthRevision, V3Errors.UserEmpty];

    private readonly FailoverInvoker _invoker;
    private readonly WatchCreateRequest _request;
    private volatile RpcStream<WatchResponse>? _stream;

    internal ResumingWatch(FailoverInvoker invoker, WatchCreateRequest request)
    {
        _invoker = invoker;
        _request = request.Clone();
    }

    /// <summary>Whether to throw when the member has no leader. By default the watch moves to another member, or waits.</summary>
    public bool FailsWithoutLeader { get; set; }

    /// <summary>Requests a response without events that holds the current revision. Does nothing while the watch is disconnected.</summary>
    public Task RequestProgressAsync() =>
        _stream?.TrySendAsync(new WatchRequest { ProgressRequest = new WatchProgressRequest() }) ?? Task.CompletedTask;

    /// <summary>Starts the watch.</summary>
    public async IAsyncEnumerator<WatchResponse> GetAsyncEnumerator(CancellationToken cancellationToken = default)
    {
        var next = _request.Clone();
        for (var (isFirst, failures) = (true, 0); ; isFirst = false)
        {
            using var stream = _stream = await OpenAsync(next, cancellationToken).ConfigureAwait(false);
            if (next.StartRevision == 0)
            {
                next.StartRevision = stream.Current.Header.Revision + 1;
            }

            if (isFirst)
            {
                yield return stream.Current;
            }

            while (await ReadAsync(stream, cancellationToken).ConfigureAwait(false) is { } response)
            {
                // Before 3.4.25 and 3.5.13, etcd responds to a progress request ahead of events that it has yet to send.
                var seen = response.Events.Count > 0 ? response.Events[^1].Kv.ModRevision
                    : response.WatchId == AllWatches ? 0
                    : response.Header.Revision;
                next.StartRevision = Math.Max(next.StartRevision, seen + 1);
                failures = 0;
                yield return response;
            }

            V3ClientLog.WatchResumes(_invoker.Logger, next.StartRevision);
            V3Instruments.WatchResumes.Add(1);
            await _invoker.BackOffAsync(failures++, cancellationToken).ConfigureAwait(false);
        }
    }

    private Task<RpcStream<WatchResponse>> OpenAsync(WatchCreateRequest request, CancellationToken cancellationToken) =>
        _invoker.InvokeAsync(
            "Watch",
            async (attempt, token) =>
            {
                var stream = await attempt.OpenAsync<WatchResponse>(
                    "etcdserverpb.Watch", "Watch", new WatchRequest { CreateRequest = request }, token).ConfigureAwait(false);
                if (stream.Current is not { Canceled: true } refusal)
                {
                    return stream;
                }

                stream.Dispose();
                throw _invoker.Options.UserName is not null
                    && TokenErrors.FirstOrDefault(error => refusal.CancelReason.EndsWith(error, StringComparison.Ordinal)) is { } refused
                    ? new RpcException(new Status(StatusCode.Unauthenticated, refused))
                    : new WatchCanceledException(refusal);
            },
            RpcPolicy.Read with { Timeout = Timeout.InfiniteTimeSpan, RequiresLeader = true, FailsWithoutLeader = FailsWithoutLeader },
            cancellationToken);

    /// <summary>Reads a response and joins its fragments. Returns null if the stream broke and the watch can resume.</summary>
    private async Task<WatchResponse?> ReadAsync(RpcStream<WatchResponse> stream, CancellationToken cancellationToken)
    {
        try
        {
            WatchResponse? whole = null;
            while (await stream.MoveNextAsync(cancellationToken).ConfigureAwait(false))
            {
                var part = stream.Current;
                if (part.Canceled || part.CompactRevision != 0)
                {
                    throw new WatchCanceledException(part);
                }

                whole?.Events.AddRange(part.Events);
                whole ??= part;
                if (!part.Fragment)
                {
                    whole.Fragment = false;
                    return whole;
                }
            }

            return null;
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var canResume = FailoverInvoker.IsTransient(failure)
                || failure.StatusCode is StatusCode.Unknown or StatusCode.Internal or StatusCode.ResourceExhausted
                || (_invoker.Options.UserName is not null && TokenErrors.Contains(failure.Status.Detail));
            return canResume && !(FailsWithoutLeader && failure.Status.Detail == V3Errors.NoLeader)
                ? null
                : throw new NetcdV3Exception(failure.StatusCode, failure.Status.Detail, failure.Status.DebugException);
        }
    }
}
