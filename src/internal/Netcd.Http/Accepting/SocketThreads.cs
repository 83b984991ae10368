using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Netcd.Http.Accepting;

/// <summary>Decides which sockets run their continuations inline, on the runtime's socket threads (decision 9). Thread-safe.</summary>
/// <remarks>
/// That saves a thread pool dispatch, much of the CPU time of a GET. But code that blocks there stops every connection of the thread.
/// So each socket must ask for it, and a library's sockets complete on the thread pool.
/// </remarks>
public static class SocketThreads
{
    private const string InlineCompletions = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";
    private const string ThreadCount = "DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT";

    private static ILogger? _logger; // Null while sockets complete on the thread pool.

    /// <summary>Lets <see cref="CompleteInline"/> take effect, unless the runtime's variable says no. Call it before any socket.</summary>
    public static void Enable(ILogger logger)
    {
        if (OperatingSystem.IsWindows() || Environment.GetEnvironmentVariable(InlineCompletions) is not (null or "1"))
        {
            return;
        }

        Environment.SetEnvironmentVariable(InlineCompletions, value: null); // The runtime would apply it to every socket.
        Environment.SetEnvironmentVariable(ThreadCount, Environment.GetEnvironmentVariable(ThreadCount) ?? $"{Environment.ProcessorCount}");
        Volatile.Write(ref _logger, logger);
    }

    /// <summary>Resumes whatever awaits this socket on a socket thread. That code must be ours, and must not block or run long.</summary>
    public static void CompleteInline(Socket socket)
    {
        if (_logger is not null && !TryCompleteInline(socket) && Interlocked.Exchange(ref _logger, value: null) is { } logger)
        {
            HttpLog.UnknownInternals(logger, "sockets", Environment.Version);
        }
    }

    /// <summary>Returns false on a runtime without the switch, which is not public. Requests then cost more, and nothing else.</summary>
    internal static bool TryCompleteInline(Socket socket)
    {
        try
        {
            SetPreferInlineCompletions(socket, value: true);
            return true;
        }
        catch (MissingMethodException)
        {
            return false;
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_PreferInlineCompletions")]
    private static extern void SetPreferInlineCompletions(Socket socket, bool value);
}
