using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.TestKit.Network;

namespace Netcd.Server.Tests.Membership;

public sealed class MemberInquiryTests
{
    [Fact]
    public async Task A_member_is_asked_at_its_URLs_until_one_responds()
    {
        var responses = new Queue<byte[]?>([null, """{"answeredBy":"b","backup":"tag"}"""u8.ToArray()]);
        var network = new MemoryNetwork(TimeProvider.System) { ServeStatus = () => Task.FromResult(responses.Dequeue()) };
        var peer = new MemberRecord { Id = new MemberId(0xb), PeerUrls = ["http://b:1", "http://b:2", "http://b:3"] };

        var status = await PeerStatusReader.FetchAsync(peer, network, TimeSpan.FromSeconds(1), CancellationToken.None);

        Assert.True(status?.Netcd is { ReportedBy: "b", Backup: "tag" });
    }
}
