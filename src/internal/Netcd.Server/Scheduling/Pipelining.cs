using System.Runtime.CompilerServices;

namespace Netcd.Server.Scheduling;

/// <summary>Handles the requests of a stream concurrently and yields the responses in order.</summary>
internal static class Pipelining
{
    /// <param name="requests">Read ahead only while a response is pending. It must honour cancellation.</param>
    /// <param name="handle">Handles one request.</param>
    /// <param name="window">How many requests may be in flight.</param>
    /// <param name="cancellationToken">Cancels the stream.</param>
    public static async IAsyncEnumerable<TResponse> SelectAsync<TRequest, TResponse>(
        IAsyncEnumerable<TRequest> requests,
        Func<TRequest, CancellationToken, Task<TResponse>> handle,
        int window,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var input = requests.GetAsyncEnumerator(stop.Token);
        var inFlight = new Queue<Task<TResponse>>();
        Task<bool>? read = null;
        try
        {
            while (true)
            {
                // Report the end of the input, or a read failure, only after the responses to earlier requests.
                var hasEnded = read is { IsCompleted: true } && !(read.IsCompletedSuccessfully && await read);
                if (inFlight.TryPeek(out var oldest) && (oldest.IsCompleted || hasEnded || inFlight.Count >= window))
                {
                    yield return await inFlight.Dequeue();
                    continue;
                }

                read ??= input.MoveNextAsync().AsTask();
                if (oldest is not null && !(read.IsCompletedSuccessfully && await read))
                {
                    await Task.WhenAny(read, oldest);
                }
                else if (await read)
                {
                    read = null;
                    inFlight.Enqueue(handle(input.Current, stop.Token));
                }
                else
                {
                    yield break;
                }
            }
        }
        finally
        {
            if (read is { IsCompleted: false } || inFlight.Count > 0)
            {
                stop.Cancel();
                await Task.WhenAll([.. inFlight, read ?? Task.CompletedTask])
                    .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }
}
