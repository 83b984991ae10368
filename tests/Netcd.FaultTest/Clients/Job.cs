using System.Diagnostics;
using System.Globalization;

namespace Netcd.FaultTest.Clients;

/// <summary>What a program does with its client. It repeats a start that fails, and leaves all else to the library.</summary>
internal sealed record Job(Work Work, string Key, long StartRevision, ClientLog Log)
{
    public async Task RunAsync(IClient client, CancellationToken stop)
    {
        using var owned = client;
        var working = (Work, client) switch
        {
            (Work.Read, _) => RepeatAsync(token => client.ReadAsync(Key, token), stop),
            (Work.Write, _) => RepeatAsync(token => client.WriteAsync(Key, token), stop),
            (Work.Watch, _) => TryAsync(() => client.WatchAsync(StartRevision, OnValue, stop)),
            (Work.Lock, _) => RetryAsync(token => client.LockAsync(Key, () => Log.HasLostLock = true, token), stop),
            (Work.Settings, NetcdPackages ours) => RetryAsync(_ => ours.LoadSettingsAsync(OnValue), stop),
            _ => throw new UnreachableException($"{client} has no {Work}."),
        };
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await working;
    }

    private void OnValue(string value) => Log.Values.Enqueue((long.Parse(value, CultureInfo.InvariantCulture), DateTime.UtcNow));

    /// <summary>Starts calls by the clock, as a service does, whether or not the earlier ones have ended.</summary>
    private async Task RepeatAsync(Func<CancellationToken, Task> call, CancellationToken stop)
    {
        List<Task> calls = [];
        using var timer = new PeriodicTimer(IClient.Interval);
        do
        {
            calls.Add(CallAsync(call, stop));
        }
        while (await timer.WaitForNextTickAsync(CancellationToken.None) && !stop.IsCancellationRequested);

        await Task.WhenAll(calls);
    }

    private async Task RetryAsync(Func<CancellationToken, Task> call, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && !await CallAsync(call, stop))
        {
            await Task.Delay(IClient.Interval, CancellationToken.None);
        }
    }

    private async Task<bool> CallAsync(Func<CancellationToken, Task> call, CancellationToken stop)
    {
        var startedAt = DateTime.UtcNow;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(IClient.Timeout);
        var token = timeout.Token;
        var hasSucceeded = await TryAsync(() => call(token).WaitAsync(token)); // A library may be deaf to the token.
        Log.Calls.Enqueue(new Observation(startedAt, hasSucceeded ? DateTime.UtcNow : null));
        return hasSucceeded;
    }

    private async Task<bool> TryAsync(Func<Task> work)
    {
        var task = Task.Run(work);
        await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Log.LastError = task.Exception?.GetBaseException().Message ?? Log.LastError;
        return task.IsCompletedSuccessfully;
    }
}
