using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Faults;

/// <summary>Repeats requests to members that may be down, paused or slow.</summary>
internal static class Retry
{
    public static readonly TimeSpan Deadline = TimeSpan.FromMinutes(4);

    public static Task UntilAsync(string what, Func<Task<bool>> condition, TimeSpan? deadline = null) => Poll.UntilAsync(
        what,
        async () =>
        {
            var holds = false;
            await AttemptAsync(async () => holds = await condition());
            await Task.Delay(holds ? 0 : 400);
            return holds ? what : null;
        },
        explain: static () => "",
        deadline ?? Deadline);

    /// <summary>Returns false if a request of the action fails.</summary>
    public static async Task<bool> AttemptAsync(Func<Task> action)
    {
        try
        {
            await action();
            return true;
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            return false;
        }
    }
}
