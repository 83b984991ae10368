using Grpc.Core;
using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Diagnostics;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Watching;

/// <summary>A watch that resumes after connection failures, at any member, without a gap or a duplicate.</summary>
/// <remarks>
/// The first response has <see cref="WatchResponse.Created"/> set and no events. The events of one revision are always in one
/// response. The enumeration ends only with an exception: <see cref="WatchCanceledException"/> reports a compaction, a restore or a
/// refusal. With <see cref="WatchCreateRequest.ProgressNotify"/>, an idle watch also survives compactions of other keys' revisions.
/// </remarks>
public sealed class ResumingWatch : IAsyncEnumerable<WatchResponse>
{
    /// <summary>The watch ID of a response to a progress request.</summary>
    private const long AllWatches = -1;

    private static readonly string[] TokenErrors = [V3Errors.InvalidToken, V3Errors.OldAuthRevision, V3Errors.UserEmpty];

    private readonly FailoverInvoker _invoker;
    private readonly WatchCreateRequest _request;
    private volatile RpcStream<WatchResponse>? _stream;
    private int _callerProgressRequests; // Only their responses are passed on.

    internal ResumingWatch(FailoverInvoker invoker, WatchCreateRequest request)
    {
        _invoker = invoker;
        _request = request.Clone();
    }

    /// <summary>Whether to throw when the member has no leader. By default the watch moves to another member, or waits.</summary>
    public bool FailsWithoutLeader { get; set; }

    /// <summary>The revision of the read that the watch continues. A start revision alone may lie in the future on purpose.</summary>
    internal long ReadRevision { get; init; }

    /// <summary>Requests a response without events that holds the current revision. Does nothing while the watch is disconnected.</summary>
    public Task RequestProgressAsync()
    {
        Interlocked.Increment(ref _callerProgressRequests);
        return _stream?.TrySendAsync(ProgressRequests.Message) ?? Task.CompletedTask;
    }

    /// <summary>Starts the watch.</summary>
    public async IAsyncEnumerator<WatchResponse> GetAsyncEnumerator(CancellationToken cancellationToken = default)
    {
        var position = new WatchPosition(_request.StartRevision, ReadRevision);
        var policy = RpcPolicy.Read with
        {
            Timeout = Timeout.InfiniteTimeSpan,
            RequiresLeader = true,
            FailsWithoutLeader = FailsWithoutLeader,
        };
        for (var (isFirst, failures) = (true, 0); ; isFirst = false, policy = policy with { RetriesMemberFaults = true })
        {
            using var stream = await OpenAsync(new(_request) { StartRevision = position.NextRevision }, policy, cancellationToken)
                .ConfigureAwait(false);
            Volatile.Write(ref _callerProgressRequests, 0);
            _stream = stream;
            await CheckHistoryAsync(stream.Current.Header, position, policy, cancellationToken).ConfigureAwait(false);
            position.OnCreated(stream.Current.Header);
            if (isFirst)
            {
                yield return stream.Current;
            }

            var progress = _request.ProgressNotify ? new ProgressRequests(_invoker, stream) : null;
            while (true)
            {
                var reading = ReadAsync(stream, position, cancellationToken);
                await (progress?.SendUntilAsync(reading, cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
                if (await reading.ConfigureAwait(false) is not { } response)
                {
                    break;
                }

                failures = 0;
                if (response.WatchId != AllWatches)
                {
                    position.OnDelivered(response);
                    yield return response;
                }
                else if (Volatile.Read(ref _callerProgressRequests) > 0)
                {
                    Interlocked.Decrement(ref _callerProgressRequests);
                    yield return response;
                }
                else
                {
                    position.OnProgress(response.Header.Revision);
                }
            }

            V3ClientLog.WatchResumes(_invoker.Logger, position.NextRevision);
            V3Instruments.WatchResumes.Add(1);
            await _invoker.BackOffAsync(failures++, cancellationToken).ConfigureAwait(false);
        }
    }

    private Task<RpcStream<WatchResponse>> OpenAsync(WatchCreateRequest request, RpcPolicy policy, CancellationToken cancellationToken) =>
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
            policy,
            cancellationToken);

    /// <summary>Throws if the cluster was restored. The server would wait silently until it reaches the watch's revision again.</summary>
    private async Task CheckHistoryAsync(
        ResponseHeader created, WatchPosition position, RpcPolicy policy, CancellationToken cancellationToken)
    {
        if (!position.IsContradictedBy(created))
        {
            return;
        }

        // The member may only lag, so ask the quorum. Whoever may watch a range may read its first key.
        var read = new RangeRequest { Key = _request.Key.IsEmpty ? V3KeyRange.All.Key : _request.Key, CountOnly = true };
        var now = await _invoker.UnaryAsync<RangeResponse>("etcdserverpb.KV", "Range", read, policy, cancellationToken)
            .ConfigureAwait(false);
        if (position.IsContradictedBy(now.Header))
        {
            throw WatchCanceledException.AfterRestore(now.Header, position.SeenRevision);
        }
    }

    /// <summary>Reads a response and joins its fragments. Returns null if the stream has ended and the watch can resume.</summary>
    private async Task<WatchResponse?> ReadAsync(
        RpcStream<WatchResponse> stream, WatchPosition position, CancellationToken cancellationToken)
    {
        try
        {
            WatchResponse? whole = null;
            while (await stream.MoveNextAsync(cancellationToken).ConfigureAwait(false))
            {
                var part = stream.Current;
                if (part.Canceled || part.CompactRevision != 0)
                {
                    return position.TrySkip(part.CompactRevision) ? null : throw new WatchCanceledException(part);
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
            var canResume = FailoverInvoker.IsTransient(failure) || FailoverInvoker.IsMemberFault(failure)
                || (_invoker.Options.UserName is not null && TokenErrors.Contains(failure.Status.Detail));
            return canResume && !(FailsWithoutLeader && failure.Status.Detail == V3Errors.NoLeader)
                ? null
                : throw new NetcdV3Exception(failure.StatusCode, failure.Status.Detail, failure.Status.DebugException);
        }
    }
}
