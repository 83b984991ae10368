using System.Net;
using System.Net.Sockets;

namespace Netcd.SharedSource;

/// <summary>Connects to the first address of a host that accepts (Happy Eyeballs). Both clients and the server compile this.</summary>
/// <remarks>
/// .NET tries one address after another, so a silent one uses up the connect timeout. On Windows that includes <c>localhost</c>: its IPv6
/// address comes first, a member binds only IPv4, and the refusal takes 2 s.
/// </remarks>
internal static class TcpConnector
{
    /// <summary>How long an attempt runs alone before the next address is tried beside it.</summary>
    private static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>Resolves a host and connects to it, with Nagle's algorithm off.</summary>
    /// <exception cref="SocketException">The host is unknown, or all its addresses failed.</exception>
    public static Task<Socket> ConnectAsync(DnsEndPoint host, CancellationToken cancellationToken) =>
        ConnectAsync(host, Dns.GetHostAddressesAsync, cancellationToken);

    /// <inheritdoc cref="ConnectAsync(DnsEndPoint, CancellationToken)"/>
    public static Task<Socket> ConnectAsync(
        DnsEndPoint host, Func<string, CancellationToken, Task<IPAddress[]>> resolve, CancellationToken cancellationToken) =>
        ConnectAsync(host, resolve, source: null, cancellationToken);

    /// <summary>The same from a local address. Null leaves that to the routing table.</summary>
    public static async Task<Socket> ConnectAsync(
        DnsEndPoint host, Func<string, CancellationToken, Task<IPAddress[]>> resolve, IPAddress? source,
        CancellationToken cancellationToken)
    {
        // As in Go, 0.0.0.0 and :: mean this machine; Dns throws for them. The system's resolver may ignore the token.
        IPAddress[] addresses = !IPAddress.TryParse(host.Host, out var literal)
            ? await resolve(host.Host, cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false)
            : [literal.Equals(IPAddress.Any) ? IPAddress.Loopback : literal.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback : literal];
        var usable = addresses.Where(static address => address.AddressFamily == AddressFamily.InterNetwork || Socket.OSSupportsIPv6);
        return await ConnectAsync([.. usable.Select(address => new IPEndPoint(address, host.Port))], source, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Starts the attempts in order, and returns the first connection.</summary>
    /// <exception cref="SocketException">All attempts failed. It is the failure of the last one to end.</exception>
    public static async Task<Socket> ConnectAsync(IPEndPoint[] addresses, IPAddress? source, CancellationToken cancellationToken)
    {
        if (addresses.Length == 0)
        {
            throw new SocketException((int)SocketError.NoData);
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var attempts = new List<Task<Socket>>();
        try
        {
            for (var started = 0; ;)
            {
                if (started < addresses.Length)
                {
                    attempts.Add(AttemptAsync(addresses[started++], source, stop.Token));
                }

                Task[] awaited = started < addresses.Length ? [.. attempts, Task.Delay(AttemptDelay, stop.Token)] : [.. attempts];
                var ended = await Task.WhenAny(awaited).ConfigureAwait(false);
                cancellationToken.ThrowIfCancellationRequested();
                if (ended is Task<Socket> attempt && attempts.Remove(attempt))
                {
                    try
                    {
                        return await attempt.ConfigureAwait(false);
                    }
                    catch (SocketException) when (attempts.Count > 0 || started < addresses.Length)
                    {
                    }
                }
            }
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            foreach (var loser in attempts)
            {
                await CloseAsync(loser).ConfigureAwait(false);
            }
        }
    }

    private static async Task<Socket> AttemptAsync(IPEndPoint address, IPAddress? source, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            if (source?.AddressFamily == address.AddressFamily)
            {
                socket.Bind(new IPEndPoint(source, port: 0));
            }

            await socket.ConnectAsync(address, cancellationToken).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static async Task CloseAsync(Task<Socket> attempt)
    {
        try
        {
            (await attempt.ConfigureAwait(false)).Dispose();
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
        }
    }
}
