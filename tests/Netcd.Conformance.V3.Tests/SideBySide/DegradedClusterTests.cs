using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.Connections;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.SideBySide;

/// <summary>
/// Tests the errors of etcd and netcd in a degraded cluster. One pair of servers runs all scenarios, to save startup time.
/// </summary>
public sealed class DegradedClusterTests() : EtcdComparisonTestBase("--strict-reconfig-check=false")
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("k");

    [Fact]
    public async Task Both_return_the_same_errors()
    {
        foreach (var server in (V3Server[])[Etcd, Netcd])
        {
            await PingTooOftenAsync(server);
            await RaiseCorruptAlarmAsync(server);
            await AddTwoLearnersAsync(server);
            if (server == Netcd)
            {
                AssertSuccess(await AddAsync(server, isLearner: false)); // netcd adds a voter only while another member is joining.
            }

            await LoseLeaderAsync(server);
        }
    }

    private static async Task PingTooOftenAsync(V3Server server)
    {
        using var connection = await Http2FrameConnection.ConnectAsync(server.ClientUrl);
        var pings = 0;
        while (true)
        {
            var (type, flags, payload) = await connection.ReadAsync();
            if (type == Http2FrameConnection.GoAway)
            {
                Assert.Equal([0, 0, 0, 11, .. "too_many_pings"u8], payload[4..]); // ENHANCE_YOUR_CALM (RFC 9113 §7).
                return;
            }

            // The first ping is always allowed, and the third early ping closes the connection. A fifth would find it closed.
            if (flags == Http2FrameConnection.Acknowledgement && ++pings <= 4)
            {
                await connection.WriteAsync(Http2FrameConnection.Ping, flags: 0, new byte[8]);
            }
        }
    }

    private static async Task RaiseCorruptAlarmAsync(V3Server server)
    {
        await server.CallAsync(
            new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, MemberID = 1, Alarm = AlarmType.Corrupt });
        foreach (var request in (IMessage[])
        [
            new PutRequest { Key = Key }, new DeleteRangeRequest { Key = Key }, new CompactionRequest { Revision = 1 },
            new TxnRequest { Success = { new RequestOp { RequestPut = new PutRequest { Key = Key } } } },
            new LeaseGrantRequest { TTL = 60 }, new LeaseRevokeRequest { ID = 1 },
        ])
        {
            Assert.Equal("DataLoss etcdserver: corrupt cluster", await server.CallAsync(request));
        }

        AssertSuccess(await server.CallAsync(new RangeRequest { Key = Key }));
        await server.DisarmAlarmsAsync();
        AssertSuccess(await server.CallAsync(new PutRequest { Key = Key }));
    }

    private static async Task AddTwoLearnersAsync(V3Server server)
    {
        AssertSuccess(await AddAsync(server, isLearner: true));
        await server.CallAsync(new PutRequest { Key = Key }); // etcd drops a membership change that follows another too closely.
        Assert.Equal("FailedPrecondition etcdserver: too many learner members in cluster", await AddAsync(server, isLearner: true));
        await server.CallAsync(new PutRequest { Key = Key });
    }

    private static async Task LoseLeaderAsync(V3Server server)
    {
        using var open = server.WatchRequiringLeader();
        await open.CreateAsync(new WatchCreateRequest { Key = Key });
        AssertSuccess(await open.NextAsync());

        AssertSuccess(await AddAsync(server, isLearner: false)); // A second voter that never starts.

        var noLeader = (StatusCode.Unavailable, "etcdserver: no leader");
        Assert.Equal(noLeader, await ReadErrorAsync(open));
        using var late = server.WatchRequiringLeader();
        Assert.Equal(noLeader, await ReadErrorAsync(late));
        var range = new RangeRequest { Key = Key, Serializable = true };
        foreach (var request in (IMessage[])[range, new PutRequest { Key = Key }, new MemberListRequest()])
        {
            Assert.Equal("Unavailable etcdserver: no leader", await server.CallAsync(request, ("hasleader", "true")));
        }

        AssertSuccess(await server.CallAsync(range));
    }

    private static async Task<(StatusCode, string)> ReadErrorAsync(WatchCall watch)
    {
        var error = await Assert.ThrowsAsync<RpcException>(watch.NextAsync);
        return (error.StatusCode, error.Status.Detail);
    }

    private static Task<string> AddAsync(V3Server server, bool isLearner) =>
        server.CallAsync(new MemberAddRequest { PeerURLs = { $"http://127.0.0.1:{FreePorts.Take()}" }, IsLearner = isLearner });

    private static void AssertSuccess(string response) => Assert.StartsWith("{ \"header\"", response, StringComparison.Ordinal);
}
