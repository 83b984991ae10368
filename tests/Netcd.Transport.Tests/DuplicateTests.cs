using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using Netcd.TestKit.Time;

namespace Netcd.Transport.Tests;

/// <summary>Member a is dialed by processes that claim to be member b.</summary>
public sealed class DuplicateTests
{
    private const string Stream = "/raft/stream/message/b";
    private const string Copy = "c1.b.0123456789abcdef";

    private static readonly MemberId B = new(0xb);

    /// <summary>It stands still, so that no probe times out on a busy machine.</summary>
    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly string _urlOfB = PeerHost.NewUrl();

    [Theory]
    [InlineData("GET", Stream)]
    [InlineData("POST", "/raft")]
    [InlineData("POST", "/raft/snapshot")]
    public async Task A_second_process_is_refused_also_while_the_member_restarts(string method, string path)
    {
        await using var a = await StartAAsync();
        await using (await StartAsync(0xb, _urlOfB))
        {
            Assert.Equal(412, await SendAsync(a, method, path, Copy));
        }

        Assert.Equal(412, await SendAsync(a, method, path, Copy));
        await using var restarted = await StartAsync(0xb, _urlOfB);
        restarted.Transport.AddPeer(a.Options.Id, a.Options.PeerUrls);
        await Poll.UntilAsync("the member is admitted", () => restarted.Log.Has("(stream Message reader)"));
    }

    [Fact]
    public async Task A_duplicate_is_reported_while_it_keeps_trying()
    {
        await using var a = await StartAAsync();
        await using var b = await StartAsync(0xb, _urlOfB);
        var traffic = a.Transport.Statistics.Traffic().Single();

        await SendAsync(a, "GET", Stream, Copy);
        Assert.False(traffic.HasDuplicate); // It may be a late request of the member's previous process.
        _clock.Advance(TimeSpan.FromSeconds(1));
        await SendAsync(a, "GET", Stream, Copy);

        Assert.True(traffic.HasDuplicate);
        Assert.True(a.Log.Has("refused a second process with the ID of member b: it dials from 127.0.0.1"));
        _clock.Advance(TimeSpan.FromSeconds(10));
        Assert.False(traffic.HasDuplicate);
    }

    [Theory]
    [InlineData(0, Copy)] // It has moved, and nothing responds at its old URL.
    [InlineData(0xc, Copy)] // Another member has its old address.
    [InlineData(0xb, null)] // An etcd or an older netcd.
    public async Task Without_proof_of_a_second_process_the_sender_is_admitted(ulong memberAtUrl, string? sender)
    {
        await using var a = await StartAAsync();
        await using var other = memberAtUrl == 0 ? null : await StartAsync(memberAtUrl, _urlOfB);

        Assert.Equal(200, await SendAsync(a, "GET", Stream, sender));
    }

    [Fact]
    public async Task A_refused_process_leaves_the_other_peers_alone_until_the_member_has_moved_to_it()
    {
        await using var a = await StartAAsync();
        await using var original = await StartAsync(0xb, _urlOfB);
        var (clockOfCopy, redialDelay) = (new TestClock(DateTimeOffset.UnixEpoch), TimeSpan.FromSeconds(1));
        await using var copy = await PeerHost.StartAsync(PeerHost.OptionsOf(0xb, PeerHost.NewUrl()), new RecordingReceiver(), clockOfCopy);
        var received = new RecordingReceiver();
        await using var c = await PeerHost.StartAsync(PeerHost.OptionsOf(0xc, PeerHost.NewUrl()), received, _clock);
        c.Transport.AddPeer(B, [PeerHost.NewUrl()]); // It cannot reach the original, so it admits anybody.
        copy.Transport.AddPeer(a.Options.Id, a.Options.PeerUrls);
        await Poll.UntilAsync("the copy is refused", () => copy.Log.Has("another process runs as member b"));
        await clockOfCopy.WaitForTimersAsync(redialDelay, count: 2);

        copy.Transport.AddPeer(c.Options.Id, c.Options.PeerUrls);
        copy.Transport.Send([Heartbeat(term: 1)]);
        a.Transport.UpdatePeer(B, copy.Options.PeerUrls);
        clockOfCopy.Advance(redialDelay);
        await Poll.UntilAsync("the copy is the member", () =>
        {
            copy.Transport.Send([Heartbeat(term: 2)]);
            return received.Messages.Count > 0;
        });

        Assert.All(received.Messages, message => Assert.Equal(2UL, message.Term));

        Message Heartbeat(ulong term) => new() { Type = MessageType.Heartbeat, From = B, To = c.Options.Id, Term = term };
    }

    private static async Task<int> SendAsync(PeerHost host, string method, string path, string? process)
    {
        using var connection = await RawConnection.OpenAsync(host.Port);
        await connection.SendAsync(RawRequest.Create(
            method, path,
            [
                ("X-Server-From", "b"), ("X-Server-Version", "3.4.23"), ("X-Min-Cluster-Version", "3.0.0"), ("X-Etcd-Cluster-Id", "c1"),
                ("X-Raft-To", "a"), .. process is null ? [] : new[] { ("X-Netcd-Process", process) },
            ],
            method == "POST" ? "" : null).Bytes);
        return (await connection.ReadHeadAsync()).Status;
    }

    private async Task<PeerHost> StartAAsync()
    {
        var a = await StartAsync(0xa, PeerHost.NewUrl());
        a.Transport.AddPeer(B, [_urlOfB]);
        return a;
    }

    private Task<PeerHost> StartAsync(ulong member, string url) =>
        PeerHost.StartAsync(PeerHost.OptionsOf(member, url), new RecordingReceiver(), _clock);
}
