using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.TestKit.Processes;
using Netcd.Transport.Inquiry;

namespace Netcd.Transport.Tests;

/// <summary>Members listen on 0.0.0.0, and people dial it. The framework's resolver throws for that address.</summary>
public sealed class UnspecifiedAddressTests
{
    [Theory]
    [InlineData("http://0.0.0.0:2380", "0.0.0.0:2380")]
    [InlineData("https://[::]:2380", "[::]:2380")]
    public async Task It_resolves_to_itself(string url, string expected)
    {
        using var inquiry = new ClusterInquiry(electionTimeout: TimeSpan.FromSeconds(1), TimeProvider.System, NullLoggerFactory.Instance);

        Assert.Equal([expected], await inquiry.ResolveAsync(url, CancellationToken.None));
    }

    [Fact]
    public async Task Dialing_it_reaches_this_machine()
    {
        var port = FreePorts.Take();
        using var listener = new TcpListener(IPAddress.Loopback, port);
        listener.Start();
        using var inquiry = new ClusterInquiry(electionTimeout: TimeSpan.FromSeconds(1), TimeProvider.System, NullLoggerFactory.Instance);

        var query = inquiry.GetVersionAsync($"http://0.0.0.0:{port}", Poll.Deadline, CancellationToken.None);

        using var accepted = await listener.AcceptSocketAsync().WaitAsync(Poll.Deadline);
        await accepted.SendAsync("HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
        Assert.NotNull(await query);
    }
}
