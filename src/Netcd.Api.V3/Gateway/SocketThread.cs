using System.Runtime.CompilerServices;

namespace Netcd.Api.V3.Gateway;

/// <summary>A wait for an HTTP/1.1 connection ends on the thread that serves the sockets of other clients and members, too.</summary>
internal static class SocketThread
{
    /// <summary>Goes on on the pool, where calls over gRPC run.</summary>
    public static ConfiguredTaskAwaitable LeaveAsync() => Task.CompletedTask.ConfigureAwait(
        Thread.CurrentThread.IsThreadPoolThread ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.ForceYielding);
}
