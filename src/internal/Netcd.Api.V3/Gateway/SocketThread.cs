using System.Runtime.CompilerServices;

namespace Netcd.Api.V3.Gateway;

/// <summary>
/// Moves work off the socket thread. An await on an HTTP/1.1 connection resumes on that thread, which also serves other clients and
/// peers.
/// </summary>
internal static class SocketThread
{
    /// <summary>Continues on the thread pool.</summary>
    public static ConfiguredTaskAwaitable LeaveAsync() => Task.CompletedTask.ConfigureAwait(
        Thread.CurrentThread.IsThreadPoolThread ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.ForceYielding);
}
