using System.Net;
using System.Runtime.CompilerServices;
using Netcd.Client.Connections;
using Netcd.Client.Keys;

namespace Netcd.Client.Watching;

/// <summary>One watch: long polls one after another, each of which begins where the last event ended.</summary>
/// <remarks>No streams: those of etcd send nothing more after an event from the past.</remarks>
internal sealed class KeyWatch(ClusterConnection cluster, NetcdClientOptions options, string target, WatchOptions watched)
{
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(15);

    private readonly BackOff _backOff = new(options.Time, options.LongestBackOff);

    public async IAsyncEnumerable<KeyChange> RunAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var after = watched.AfterIndex;
        while (true)
        {
            var change = after is { } index
                ? await PollAsync(index, cancellationToken).ConfigureAwait(false)
                : await ReadAsync(loss: null, cancellationToken).ConfigureAwait(false);
            if (change is null)
            {
                await _backOff.WaitAsync(cancellationToken).ConfigureAwait(false);
                continue;
            }

            _backOff.Reset();
            after = change.Index;
            yield return change;
        }
    }

    /// <summary>The next event; null if the member asked gave none.</summary>
    /// <exception cref="NetcdException">It never will: the user may not read the key, or the like.</exception>
    private async Task<KeyChange?> PollAsync(ulong after, CancellationToken cancellationToken)
    {
        var endpoint = cluster.Endpoints[0];
        var query = new FormText().AddIfTrue("wait", value: true).AddIfTrue("recursive", watched.Recursive).Add("waitIndex", after + 1);
        var question = new Question(HttpMethod.Get, target + query.ToQuery());
        using var poll = cluster.LinkToEnd(cancellationToken);
        var look = EndIfCutOffAsync(endpoint, poll);
        try
        {
            using var response = await cluster.BeginAsync(endpoint, question, poll.Token).ConfigureAwait(false);
            var answer = new Answer(
                endpoint,
                response.StatusCode,
                ClusterConnection.HeadersOf(response),
                await response.Content.ReadAsByteArrayAsync(poll.Token).ConfigureAwait(false));
            if (answer.IsSuccess)
            {
                // A member that stops, or that finds its client too slow, ends the answer without an event.
                return answer.Body.Length == 0 ? null : Shown(KeyAnswer.Of(answer));
            }

            if (ErrorJson.Read(answer.Body).Code == NetcdErrorCode.HistoryCleared)
            {
                return await ReadAsync(Refusal.Of(answer, question), cancellationToken).ConfigureAwait(false);
            }

            if (answer.Status < HttpStatusCode.InternalServerError)
            {
                Refusal.ThrowIfRefused(answer, question);
            }
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException
            || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // The last kind is of a host that is gone: no connection was made in time. Or of a member that is cut off.
            cluster.ThrowIfDisposed();
            watched.Interrupted?.Invoke(poll.IsCancellationRequested
                ? new TimeoutException($"{endpoint} does not answer, or has lost the other members.", failure)
                : cluster.Explain(endpoint, failure));
        }
        finally
        {
            poll.Cancel();
            await look.ConfigureAwait(false);
        }

        cluster.PassOver(endpoint);
        return null;
    }

    /// <summary>Ends a poll at a member that is cut off: it is as silent as one where nothing happens.</summary>
    private async Task EndIfCutOffAsync(Uri endpoint, CancellationTokenSource poll)
    {
        try
        {
            do
            {
                await Pause.WaitAsync(SilenceMax, options.Time, poll.Token).ConfigureAwait(false);
            }
            while (!await cluster.LeaveIfCutOffAsync(endpoint, poll.Token).ConfigureAwait(false));
            poll.Cancel();
        }
        catch (Exception end) when (end is OperationCanceledException or ObjectDisposedException)
        {
            // The poll has ended, or the client.
        }
    }

    private static KeyChanged Shown(KeyAnswer answer) => new(answer.Node.ModifiedIndex, answer);

    /// <summary>Null while no member answers.</summary>
    private async Task<KeyChange?> ReadAsync(NetcdException? loss, CancellationToken cancellationToken)
    {
        // From a majority: a member that lags would show what was deleted long ago.
        var query = new FormText().AddIfTrue("recursive", watched.Recursive).AddIfTrue("quorum", value: true);
        var question = new Question(HttpMethod.Get, target + query.ToQuery());
        try
        {
            var answer = await cluster.SendAsync(question, cancellationToken).ConfigureAwait(false);
            var error = answer.IsSuccess ? default : ErrorJson.Read(answer.Body);
            if (error.Code == NetcdErrorCode.RaftInternal)
            {
                cluster.PassOver(answer.Endpoint); // It may have lost the others.
                return null;
            }

            if (error.Code is NetcdErrorCode.KeyNotFound or NetcdErrorCode.NotADirectory)
            {
                return new KeyResync(error.Index, Node: null, loss);
            }

            Refusal.ThrowIfRefused(answer, question);
            return new KeyResync(answer.StoreIndex, KeyEventReader.Read(answer.Body).Node, loss);
        }
        catch (ClusterUnavailableException failure)
        {
            watched.Interrupted?.Invoke(failure);
            return null;
        }
    }
}
