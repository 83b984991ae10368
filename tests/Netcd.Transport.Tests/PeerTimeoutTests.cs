using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;
using Netcd.Transport.Inquiry;

namespace Netcd.Transport.Tests;

public sealed class PeerTimeoutTests
{
    [Theory]
    [InlineData(100, 2)]
    [InlineData(1000, 2)]
    [InlineData(7000, 8)]
    public async Task The_timeout_of_a_query_grows_with_the_election_timeout_and_never_shrinks(int electionMs, int expectedSeconds)
    {
        var port = FreePorts.Take();
        using var silent = new TcpListener(IPAddress.Loopback, port);
        silent.Start();
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        using var inquiry = new ClusterInquiry(TimeSpan.FromMilliseconds(electionMs), clock, NullLoggerFactory.Instance);

        var query = inquiry.GetVersionAsync($"http://127.0.0.1:{port}", TimeSpan.FromSeconds(2), CancellationToken.None);

        Assert.Equal(TimeSpan.FromSeconds(expectedSeconds), clock.ListDueTimes().Min());
        clock.Advance(TimeSpan.FromSeconds(expectedSeconds));
        Assert.Null(await query.WaitAsync(Poll.Deadline));
    }
}
