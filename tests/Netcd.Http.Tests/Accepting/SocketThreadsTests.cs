using System.Net;
using System.Net.Sockets;
using Netcd.Http.Accepting;

namespace Netcd.Http.Tests.Accepting;

/// <summary>The runtime's switch is not public. If an update removes it, only this test and the benchmarks notice.</summary>
public sealed class SocketThreadsTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_socket_that_asks_for_it_resumes_on_a_socket_thread(bool asks)
    {
        using var listener = ListenSocket.Open(new IPEndPoint(IPAddress.Loopback, port: 0));
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(listener.LocalEndPoint!); // It is bound.
        using var accepted = await listener.AcceptAsync();
        if (asks)
        {
            Assert.True(SocketThreads.TryCompleteInline(accepted));
        }

        var isOnPool = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var receive = new SocketAsyncEventArgs();
        receive.SetBuffer(new byte[1]);
        receive.Completed += (_, _) => isOnPool.SetResult(Thread.CurrentThread.IsThreadPoolThread);
        Assert.True(accepted.ReceiveAsync(receive));
        await client.SendAsync(new byte[1]);

        Assert.Equal(!asks, await isOnPool.Task);
    }
}
