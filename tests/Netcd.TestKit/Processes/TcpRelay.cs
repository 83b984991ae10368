using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Netcd.TestKit.Processes;

/// <summary>A TCP proxy on the loopback address, whose connections a test can close, hold or delay.</summary>
public sealed class TcpRelay : IDisposable
{
    private const int ChunksInFlightMax = 256;

    private readonly Func<int> _chooseTarget;
    private readonly Func<int, int, (ILink Requests, ILink Responses)?>? _findLinks;
    private CancellationTokenSource _stop = new();
    private Task _accepting;

    /// <param name="target">The port to forward to.</param>
    /// <param name="findLinks">Maps the dialer's port and the relay's to a connection's two directions. Null: bytes pass at once.</param>
    public TcpRelay(int target, Func<int, int, (ILink Requests, ILink Responses)?>? findLinks = null)
        : this(() => target, findLinks)
    {
    }

    /// <param name="chooseTarget">Returns the port for each new connection, as a load balancer does.</param>
    /// <param name="findLinks">Maps the dialer's port and the relay's to a connection's two directions. Null: bytes pass at once.</param>
    public TcpRelay(Func<int> chooseTarget, Func<int, int, (ILink Requests, ILink Responses)?>? findLinks = null)
    {
        (_chooseTarget, _findLinks) = (chooseTarget, findLinks);
        _accepting = Listen();
    }

    /// <summary>One direction of a connection.</summary>
    public interface ILink
    {
        TimeSpan Delay { get; }

        /// <summary>Completes once bytes may pass.</summary>
        Task WaitUntilOpenAsync(CancellationToken cancellationToken);
    }

    public int Port { get; } = FreePorts.Take();

    public string Url => $"http://127.0.0.1:{Port}";

    /// <summary>Closes all connections and refuses new ones until <see cref="Restore"/> is called.</summary>
    public Task CutAsync()
    {
        _stop.Cancel();
        return _accepting;
    }

    public void Restore()
    {
        _stop = new CancellationTokenSource();
        _accepting = Listen();
    }

    public void Dispose() => CutAsync().GetAwaiter().GetResult();

    private Task Listen()
    {
        var (listener, stop) = (new TcpListener(IPAddress.Loopback, Port), _stop.Token);
        listener.Start();
        return Task.Run(async () =>
        {
            List<Task> connections = [];
            await UntilClosedAsync(async () =>
            {
                while (await listener.AcceptSocketAsync(stop) is var accepted)
                {
                    connections.RemoveAll(static connection => connection.IsCompletedSuccessfully);
                    connections.Add(Task.Run(() => UntilClosedAsync(() => ForwardAsync(accepted, stop))));
                }
            });
            listener.Dispose();
            await Task.WhenAll(connections);
        });
    }

    private async Task ForwardAsync(Socket accepted, CancellationToken stop)
    {
        using var dialer = accepted;
        using var target = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        dialer.NoDelay = true;
        var links = _findLinks?.Invoke(((IPEndPoint?)dialer.RemoteEndPoint)?.Port ?? 0, Port);
        await (links?.Requests.WaitUntilOpenAsync(stop) ?? Task.CompletedTask);
        await target.ConnectAsync(IPAddress.Loopback, _chooseTarget(), stop);
        Task[] pumps = [PumpAsync(dialer, target, links?.Requests, end), PumpAsync(target, dialer, links?.Responses, end)];
        await Task.WhenAll(pumps);
    }

    /// <summary>Bytes arrive late, but as fast as they were sent. So does the end of the stream, which closes both sides.</summary>
    private static async Task PumpAsync(Socket from, Socket to, ILink? link, CancellationTokenSource end)
    {
        var inFlight = Channel.CreateBounded<(long Sent, byte[] Bytes)>(ChunksInFlightMax);
        var receiving = UntilClosedAsync(async () =>
        {
            var buffer = new byte[64 * 1024];
            await UntilClosedAsync(async () =>
            {
                while (await from.ReceiveAsync(buffer, end.Token) is > 0 and var count)
                {
                    await inFlight.Writer.WriteAsync((Stopwatch.GetTimestamp(), buffer[..count]), end.Token);
                }
            });
            await inFlight.Writer.WriteAsync((Stopwatch.GetTimestamp(), []), end.Token);
        });
        await UntilClosedAsync(async () =>
        {
            for (var isOpen = true; isOpen;)
            {
                var (sent, bytes) = await inFlight.Reader.ReadAsync(end.Token);
                if (link?.Delay - Stopwatch.GetElapsedTime(sent) is { Ticks: > 0 } remaining)
                {
                    await Task.Delay(remaining, end.Token);
                }

                await (link?.WaitUntilOpenAsync(end.Token) ?? Task.CompletedTask);
                isOpen = bytes.Length > 0 && await to.SendAsync(bytes, end.Token) > 0;
            }
        });
        await end.CancelAsync();
        await receiving;
    }

    private static async Task UntilClosedAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception closed) when (closed is SocketException or OperationCanceledException)
        {
            // One side has disconnected, or the relay was cut.
        }
    }
}
