using Netcd.Server.Scheduling;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Every call of the store blocks, so the archiver makes it through the member's threads.</summary>
internal static class BlockingWork
{
    public static async Task<T> CallAsync<T>(this IMemberThreads threads, Func<T> call)
    {
        T result = default!; // Set unless the call throws.
        await threads.Run(() => result = call());
        return result;
    }
}
