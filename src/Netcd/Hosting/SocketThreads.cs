namespace Netcd.Hosting;

/// <summary>Configures which threads run request handlers.</summary>
internal static class SocketThreads
{
    private const string InlineCompletions = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";

    /// <summary>
    /// Runs handlers inline on the socket threads. This saves a thread pool dispatch, a third of the CPU time of a GET. Handlers must
    /// not block or run for long; those that would must yield first. Call before the first socket is created, because the runtime has
    /// no other switch for this. A user's own setting takes precedence.
    /// </summary>
    public static void EnableInlineCompletions()
    {
        if (Environment.GetEnvironmentVariable(InlineCompletions) is null)
        {
            Environment.SetEnvironmentVariable(InlineCompletions, "1");
        }
    }
}
