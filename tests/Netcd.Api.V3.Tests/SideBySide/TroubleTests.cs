using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Tests.Connections;
using Netcd.TestKit.Processes;

namespace Netcd.Api.V3.Tests.SideBySide;

/// <summary>What etcd and netcd refuse in a cluster that is in trouble. One pair of servers goes through all of it, which saves starts.</summary>
[Trait("Takes", "Long")]
public sealed class TroubleTests() : EtcdAndNetcd("--strict-reconfig-check=false")
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("k");

    [Fact]
    public async Task Both_refuse_the_same()
    {
        foreach (var server in (V3Server[])[Etcd, Netcd])
        {
            await PingTooOftenAsync(server);
            await RaiseCorruptAsync(server);
            await AddTwoLearnersAsync(server);
            await LoseLeaderAsync(server);
        }
    }

    private static async Task PingTooOftenAsync(V3Server server)
    {
        using var connection = await Http2Frames.ConnectAsync(server.ClientUrl);
        var pings = 0;
        while (true)
        {
            var (type, flags, payload) = await connection.ReadAsync();
            if (type == Http2Frames.GoAway)
            {
                Assert.Equal([0, 0, 0, 11, .. "too_many_pings"u8], payload[4..]); // ENHANCE_YOUR_CALM (RFC 9113 §7).
                return;
            }

            // The first ping is free and the third early one ends the connection, which a fifth would find closed.
            if (flags == Http2Frames.Acknowledgement && ++pings <= 4)
            {
                await connection.WriteAsync(Http2Frames.Ping, flags: 0, new byte[8]);
            }
        }
    }

    private static async Task RaiseCorruptAsync(V3Server server)
    {
        await server.CallAsync(new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, MemberID = 1, Alarm = AlarmType.Corrupt });
        foreach (var request in (IMessage[])
        [
            new PutRequest { Key = Key }, new DeleteRangeRequest { Key = Key }, new CompactionRequest { Revision = 1 },
            new TxnRequest { Success = { new RequestOp { RequestPut = new PutRequest { Key = Key } } } },
            new LeaseGrantRequest { TTL = 60 }, new LeaseRevokeRequest { ID = 1 },
        ])
        {
            Assert.Equal("DataLoss etcdserver: corrupt cluster", await server.CallAsync(request));
        }

        AssertServed(await server.CallAsync(new RangeRequest { Key = Key }));
        await server.EndAlarmsAsync();
        AssertServed(await server.CallAsync(new PutRequest { Key = Key }));
    }

    private static async Task AddTwoLearnersAsync(V3Server server)
    {
        AssertServed(await AddAsync(server, isLearner: true));
        await server.CallAsync(new PutRequest { Key = Key }); // etcd drops a change of members that follows another too closely.
        Assert.Equal("FailedPrecondition etcdserver: too many learner members in cluster", await AddAsync(server, isLearner: true));
        await server.CallAsync(new PutRequest { Key = Key });
    }

    private static async Task LoseLeaderAsync(V3Server server)
    {
        using var open = server.WatchWithLeader();
        await open.CreateAsync(new WatchCreateRequest { Key = Key });
        AssertServed(await open.NextAsync());

        AssertServed(await AddAsync(server, isLearner: false)); // A second voter that never starts.

        var noLeader = (StatusCode.Unavailable, "etcdserver: no leader");
        Assert.Equal(noLeader, await EndOfAsync(open));
        using var late = server.WatchWithLeader();
        Assert.Equal(noLeader, await EndOfAsync(late));
        var range = new RangeRequest { Key = Key, Serializable = true };
        foreach (var request in (IMessage[])[range, new PutRequest { Key = Key }, new MemberListRequest()])
        {
            Assert.Equal("Unavailable etcdserver: no leader", await server.CallAsync(request, ("hasleader", "true")));
        }

        AssertServed(await server.CallAsync(range));
    }

    private static async Task<(StatusCode, string)> EndOfAsync(WatchCall watch)
    {
        var end = await Assert.ThrowsAsync<RpcException>(watch.NextAsync);
        return (end.StatusCode, end.Status.Detail);
    }

    private static Task<string> AddAsync(V3Server server, bool isLearner) =>
        server.CallAsync(new MemberAddRequest { PeerURLs = { $"http://127.0.0.1:{FreePorts.Take()}" }, IsLearner = isLearner });

    private static void AssertServed(string answer) => Assert.StartsWith("{ \"header\"", answer, StringComparison.Ordinal);
}
