using System.Net.WebSockets;
using System.Runtime.InteropServices;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Concurrency;

/// <summary>Tests locks and elections with etcdctl's client-side recipes, and with clients that give up on each transport.</summary>
public sealed class LockClientTests : IAsyncLifetime
{
    private const string LockJson = """{"name":"bg==","lease":2}""";

    private static readonly ByteString Name = ByteString.CopyFromUtf8("n");

    private readonly TemporaryDirectory _folder = new();
    private V3Server _server = null!; // Started before each test.
    private GrpcChannel _channel = null!;

    private Api.V3.Messages.Lock.LockClient Locks => new(_channel);

    private Election.ElectionClient Elections => new(_channel);

    public async ValueTask InitializeAsync()
    {
        _server = await V3Server.StartNetcdAsync(_folder.Child("data"), snapshotCount: 100);
        _channel = GrpcChannel.ForAddress(_server.ClientUrl);
        await _server.CallAsync(new LeaseGrantRequest { ID = 1, TTL = 1000 });
        await _server.CallAsync(new LeaseGrantRequest { ID = 2, TTL = 1000 });
    }

    public ValueTask DisposeAsync()
    {
        _channel?.Dispose();
        _server?.Dispose();
        _folder.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task The_service_and_etcdctl_lock_exclude_each_other()
    {
        var first = await Locks.LockAsync(new LockRequest { Name = Name, Lease = 1 });
        using var etcdctl = StartEtcdctl("lock", "n");
        await WaitForKeysAsync(count: 2);
        var last = Locks.LockAsync(new LockRequest { Name = Name, Lease = 2 }).ResponseAsync;
        await WaitForKeysAsync(count: 3);
        Assert.Empty(etcdctl.Output);

        await Locks.UnlockAsync(new UnlockRequest { Key = first.Key });
        await Poll.UntilAsync("etcdctl has the lock", () => etcdctl.Output.StartsWith("n/", StringComparison.Ordinal));
        Assert.False(last.IsCompleted);
        etcdctl.Signal(PosixSignal.SIGTERM);

        Assert.Equal(6, (await last).Header.Revision); // After three puts and two deletions.
    }

    [Fact]
    public async Task The_service_and_etcdctl_elect_take_turns()
    {
        using var observing = Elections.Observe(new LeaderRequest { Name = Name });
        var first = await Elections.CampaignAsync(new CampaignRequest { Name = Name, Lease = 1, Value = ByteString.CopyFromUtf8("first") });
        Assert.Equal("first", await NextValueAsync());
        using var etcdctl = StartEtcdctl("elect", "n", "etcdctl");
        await WaitForKeysAsync(count: 2);
        var last = Elections.CampaignAsync(new CampaignRequest { Name = Name, Lease = 2, Value = ByteString.CopyFromUtf8("last") });
        await WaitForKeysAsync(count: 3);
        Assert.Empty(etcdctl.Output);

        await Elections.ResignAsync(new ResignRequest { Leader = first.Leader });
        Assert.Equal("etcdctl", await NextValueAsync());
        await Poll.UntilAsync("etcdctl leads", () => etcdctl.Output.Contains("etcdctl", StringComparison.Ordinal));
        Assert.False(last.ResponseAsync.IsCompleted);
        etcdctl.Signal(PosixSignal.SIGTERM);

        Assert.Equal("last", await NextValueAsync());
        Assert.Equal(2, (await last).Leader.Lease);

        async Task<string> NextValueAsync() =>
            await observing.ResponseStream.MoveNext() ? observing.ResponseStream.Current.Kv.Value.ToStringUtf8() : "the end";
    }

    [Fact]
    public async Task A_waiter_that_gives_up_leaves_no_key_on_any_transport()
    {
        await Locks.LockAsync(new LockRequest { Name = Name, Lease = 1 });
        using (Locks.LockAsync(new LockRequest { Name = Name, Lease = 2 }))
        {
            await WaitForKeysAsync(count: 2);
        }

        await WaitForKeysAsync(count: 1);
        using (var http = new HttpClient())
        using (var body = new StringContent(LockJson))
        {
            _ = http.PostAsync(new Uri($"{_server.ClientUrl}/v3/lock/lock"), body);
            await WaitForKeysAsync(count: 2);
        }

        await WaitForKeysAsync(count: 1);
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws{_server.ClientUrl["http".Length..]}/v3/lock/lock"), CancellationToken.None);
        await socket.SendAsync(System.Text.Encoding.UTF8.GetBytes(LockJson), WebSocketMessageType.Text, true, CancellationToken.None);
        await WaitForKeysAsync(count: 2);
        await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, statusDescription: null, CancellationToken.None);
        await WaitForKeysAsync(count: 1);

        var request = V3Server.Frame(new LockRequest { Name = Name, Lease = 2 }.ToByteArray());
        var response = await _server.PostGrpcAsync("/v3lockpb.Lock/Lock", request, ("grpc-timeout", "200m"));
        Assert.Equal("200 4 context deadline exceeded", response);
        await WaitForKeysAsync(count: 1);
    }

    [Fact]
    public async Task A_waiter_does_not_keep_its_member_from_stopping()
    {
        await Locks.LockAsync(new LockRequest { Name = Name });
        var waiting = Locks.LockAsync(new LockRequest { Name = Name, Lease = 2 }).ResponseAsync;
        await WaitForKeysAsync(count: 2);

        await _server.StopAsync();

        await Assert.ThrowsAsync<RpcException>(() => waiting);
    }

    private ChildProcess StartEtcdctl(params string[] arguments) => EtcdctlV3.Start(_server.ClientUrl, arguments);

    private async Task WaitForKeysAsync(int count)
    {
        var all = new RangeRequest { Key = ByteString.CopyFromUtf8("n/"), RangeEnd = ByteString.CopyFromUtf8("n0"), CountOnly = true };
        await Poll.UntilAsync(
            $"{count} keys contend", async () => (await new KV.KVClient(_channel).RangeAsync(all)).Count == count ? all : null, () => "");
    }
}
