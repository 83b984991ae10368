namespace Netcd.Transport.Outbound;

/// <summary>Runs a peer's background task and logs any unexpected exception.</summary>
internal static class PeerTask
{
    /// <summary>Completes when <paramref name="work"/> does. Never throws.</summary>
    public static async Task RunAsync(
        string name, PeerContext contact, Func<CancellationToken, Task> work, CancellationToken stopped)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding); // Leave the caller's thread.
        try
        {
            await work(stopped);
        }
        catch (OperationCanceledException) when (stopped.IsCancellationRequested)
        {
        }
        catch (Exception failure)
        {
            TransportLog.TaskFailed(contact.Local.Logger, name, contact.Member, failure);
        }
    }
}
