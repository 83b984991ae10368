namespace Netcd.Server.Scheduling;

/// <summary>Makes a call that blocks and has a result on one of the member's threads.</summary>
internal static class BlockingWork
{
    public static async Task<T> CallAsync<T>(this IMemberThreads threads, Func<T> call)
    {
        T result = default!; // Set unless the call throws.
        await threads.Run(() => result = call());
        return result;
    }
}
