using System.Runtime.CompilerServices;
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
    private static readonly string[] TokenErrors = [V3Errors.InvalidToken, V3Errors.OldAuthRevision, V3Errors.UserEmpty];

    private readonly FailoverInvoker _invoker;
    private readonly WatchCreateRequest _request;
    private volatile WatchSubscription? _subscription;

    internal ResumingWatch(FailoverInvoker invoker, WatchCreateRequest request)
    {
        _invoker = invoker;
        _request = request.Clone();
    }

    /// <summary>Whether to throw when the member has no leader. By default the watch moves to another member, or waits.</summary>
    public bool FailsWithoutLeader { get; set; }

    /// <summary>The revision of the read that the watch continues. A start revision alone may lie in the future on purpose.</summary>
    internal long ReadRevision { get; init; }

    /// <summary>Whether a canceled response reports each loss of the stream, and a created one each resumption.</summary>
    internal bool ReportsInterruptions { get; init; }

    /// <summary>Requests a response without events that holds the current revision. Does nothing while the watch is disconnected.</summary>
    public Task RequestProgressAsync() => _subscription?.RequestProgressAsync() ?? Task.CompletedTask;

    /// <summary>Starts the watch.</summary>
    public IAsyncEnumerator<WatchResponse> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
        SelectAsync(static (_, response) => response, cancellationToken).GetAsyncEnumerator(CancellationToken.None);

    /// <summary>Starts the watch, and converts its responses. Each further iterator would add to the memory of an idle watch.</summary>
    internal async IAsyncEnumerable<T> SelectAsync<T>(
        Func<WatchPosition, WatchResponse, T> select, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var position = new WatchPosition(_request.StartRevision, ReadRevision);
        for (var (isFirst, isExclusive, failures) = (true, false, 0); ; isFirst = false)
        {
            using var subscription = await OpenAsync(position, isFirst, isExclusive, cancellationToken).ConfigureAwait(false);
            _subscription = subscription;
            using var onCanceled = cancellationToken.UnsafeRegister(static state => ((WatchSubscription)state!).Dispose(), subscription);
            while (await subscription.ReadAsync().ConfigureAwait(false) is { } response)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (response.Canceled || response.CompactRevision != 0)
                {
                    position.OnIdle(subscription.IdleRevision);
                    if (position.TrySkip(response.CompactRevision))
                    {
                        break;
                    }

                    throw new WatchCanceledException(response);
                }

                if (response.Created && !isFirst && !ReportsInterruptions)
                {
                    continue;
                }

                if (!response.Created && response.WatchId != ClientWatchStream.AllWatches)
                {
                    failures = 0;
                    position.OnDelivered(response);
                }

                yield return select(position, response);
            }

            cancellationToken.ThrowIfCancellationRequested();
            ThrowUnlessResumable(subscription.Failure);
            position.OnIdle(subscription.IdleRevision);
            failures = subscription.IdleRevision > 0 ? 0 : failures;

            // One watch's response that is too large must not end the stream of the others again and again.
            isExclusive |= subscription.Failure?.StatusCode == StatusCode.ResourceExhausted;
            V3ClientLog.WatchResumes(_invoker.Logger, position.NextRevision);
            V3Instruments.WatchResumes.Add(1);
            if (ReportsInterruptions)
            {
                yield return select(position, new WatchResponse { Canceled = true });
            }

            await _invoker.BackOffAsync(failures++, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<WatchSubscription> OpenAsync(
        WatchPosition position, bool isFirst, bool isExclusive, CancellationToken cancellationToken)
    {
        var policy = RpcPolicy.Read with
        {
            Timeout = Timeout.InfiniteTimeSpan,
            RequiresLeader = true,
            FailsWithoutLeader = FailsWithoutLeader,
            RetriesMemberFaults = !isFirst,
        };
        _invoker.Probe.NoteKeyOf(_request);
        var (subscription, created) = await _invoker.InvokeAsync("Watch", CreateAsync, policy, cancellationToken).ConfigureAwait(false);
        try
        {
            await CheckHistoryAsync(created.Header, position, policy, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            subscription.Dispose();
            throw;
        }

        position.OnCreated(created.Header);
        return subscription;

        async Task<(WatchSubscription, WatchResponse)> CreateAsync(RpcAttempt attempt, CancellationToken token)
        {
            var (made, first) = await attempt.Channel.Watches
                .SubscribeAsync(_request, position.NextRevision, attempt.Token, isExclusive, token).ConfigureAwait(false);
            if (!first.Canceled)
            {
                return (made, first);
            }

            made.Dispose();
            throw _invoker.Options.UserName is not null
                && TokenErrors.FirstOrDefault(error => first.CancelReason.EndsWith(error, StringComparison.Ordinal)) is { } refused
                ? new RpcException(new Status(StatusCode.Unauthenticated, refused))
                : new WatchCanceledException(first);
        }
    }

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

    private void ThrowUnlessResumable(RpcException? failure)
    {
        if (failure is null)
        {
            return;
        }

        var canResume = RetryRules.IsTransient(failure.Status) || RetryRules.IsMemberFault(failure.Status)
            || (_invoker.Options.UserName is not null && TokenErrors.Contains(failure.Status.Detail));
        if (!canResume || (FailsWithoutLeader && failure.Status.Detail == V3Errors.NoLeader))
        {
            throw new NetcdV3Exception(failure.StatusCode, failure.Status.Detail, failure.Status.DebugException);
        }
    }
}
