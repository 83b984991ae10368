using System.Net;
using System.Runtime.CompilerServices;
using Netcd.Client.Connections;
using Netcd.Client.Keys;

namespace Netcd.Client.Watching;

/// <summary>Implements a watch as a series of long polls, each starting after the last event.</summary>
/// <remarks>Does not use streaming watches, because etcd's stop sending after they deliver an event from history.</remarks>
internal sealed class LongPollWatch(ClusterConnection cluster, NetcdClientOptions options, string target, WatchOptions watchOptions)
{
    private readonly ExponentialBackOff _backOff = new(options.Time, options.LongestBackOff);

    /// <summary>The index of the last change that was reported. The caller's index may lie in the future on purpose.</summary>
    private ulong _seenIndex;

    public async IAsyncEnumerable<KeyChange> RunAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var after = watchOptions.AfterIndex;
        while (true)
        {
            var change = after is { } index
                ? await PollAsync(index, cancellationToken).ConfigureAwait(false)
                : await ResyncAsync(loss: null, cancellationToken).ConfigureAwait(false);
            if (change is null)
            {
                await _backOff.WaitAsync(cancellationToken).ConfigureAwait(false);
                continue;
            }

            _backOff.Reset();
            after = _seenIndex = change.Index;
            yield return change;
        }
    }

    /// <summary>Polls for the next event. Returns null if the member delivered none.</summary>
    /// <exception cref="NetcdException">A permanent error, such as missing read permission.</exception>
    private async Task<KeyChange?> PollAsync(ulong after, CancellationToken cancellationToken)
    {
        var endpoint = cluster.Members.Endpoints[0];
        var member = cluster.Members.To(endpoint);
        var query = new FormBuilder().AddIfTrue("wait", value: true).AddIfTrue("recursive", watchOptions.Recursive).Add(
            "waitIndex", after + 1);
        var request = new ClusterRequest(HttpMethod.Get, target + query.ToQuery());
        using var poll = cluster.LinkTo(member, cancellationToken);
        member.Monitor.AddWatches(1);
        try
        {
            using var response = await cluster.SendStreamingAsync(member, request, call: null, poll.Token).ConfigureAwait(false);
            var headers = ClusterConnection.HeadersOf(response);
            if (new ClusterResponse(endpoint, response.StatusCode, headers, body: []) is { IsSuccess: true, HasStoreIndex: true } head
                && head.StoreIndex < _seenIndex
                && await FindRestoreAsync(_seenIndex, poll.Token).ConfigureAwait(false) is { } restored)
            {
                return restored;
            }

            var reply = new ClusterResponse(
                endpoint, response.StatusCode, headers, await response.Content.ReadAsByteArrayAsync(poll.Token).ConfigureAwait(false));
            if (reply.IsSuccess)
            {
                // A member that is stopping, or whose client is too slow, closes the response without an event.
                return reply.Body.Length == 0 ? null : ToChange(KeyAnswer.Of(reply));
            }

            if (ErrorJson.Read(reply.Body).Code == NetcdErrorCode.HistoryCleared)
            {
                return await ResyncAsync(ResponseErrors.ToException(reply, request), cancellationToken).ConfigureAwait(false);
            }

            if (reply.Status < HttpStatusCode.InternalServerError)
            {
                ResponseErrors.ThrowIfError(reply, request);
            }
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException
            || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // A cancellation here means a connect timeout, or that the member was found to be isolated.
            cluster.ThrowIfDisposed();
            watchOptions.Interrupted?.Invoke(poll.IsCancellationRequested
                ? new TimeoutException($"{endpoint} does not respond, or has lost its quorum.", failure)
                : cluster.WrapFailure(endpoint, failure));
        }
        finally
        {
            member.Monitor.AddWatches(-1);
        }

        cluster.Members.Skip(endpoint);
        return null;
    }

    /// <summary>Returns the state of a cluster that has gone back below an index. Its member would wait silently for that index.</summary>
    private async Task<KeyChange?> FindRestoreAsync(ulong seen, CancellationToken cancellationToken)
    {
        var loss = new NetcdException($"The cluster was restored or emptied: it is below index {seen}, which it had reached.", inner: null)
        {
            ErrorCode = NetcdErrorCode.HistoryCleared,
        };

        // The member may only lag, so ask the quorum.
        return await ResyncAsync(loss, cancellationToken).ConfigureAwait(false) is { } state && state.Index < seen ? state : null;
    }

    private static KeyChanged ToChange(KeyAnswer response) => new(response.Node.ModifiedIndex, response);

    /// <summary>Reads the current state of the key. Returns null if no member can serve the read.</summary>
    private async Task<KeyChange?> ResyncAsync(NetcdException? loss, CancellationToken cancellationToken)
    {
        // Use a quorum read: a lagging member could return keys that were deleted long ago.
        var query = new FormBuilder().AddIfTrue("recursive", watchOptions.Recursive).AddIfTrue("quorum", value: true);
        var request = new ClusterRequest(HttpMethod.Get, target + query.ToQuery());
        try
        {
            var response = await cluster.SendAsync(request, cancellationToken).ConfigureAwait(false);
            var error = response.IsSuccess ? default : ErrorJson.Read(response.Body);
            if (error.Code == NetcdErrorCode.RaftInternal)
            {
                cluster.Members.Skip(response.Endpoint); // It may be partitioned from the others.
                return null;
            }

            if (error.Code is NetcdErrorCode.KeyNotFound or NetcdErrorCode.NotADirectory)
            {
                return new KeyResync(error.Index, Node: null, loss);
            }

            ResponseErrors.ThrowIfError(response, request);
            return new KeyResync(response.StoreIndex, KeyEventReader.Read(response.Body).Node, loss);
        }
        catch (ClusterUnavailableException failure)
        {
            watchOptions.Interrupted?.Invoke(failure);
            return null;
        }
    }
}
