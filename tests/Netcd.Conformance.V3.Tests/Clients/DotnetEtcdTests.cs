using System.Threading.Channels;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Mvccpb;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.Conformance.V3.Tests.Users;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Clients;

/// <summary>Tests compatibility with the dotnet-etcd client package.</summary>
public sealed class DotnetEtcdTests : IAsyncLifetime
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    private readonly TemporaryDirectory _directory = new();
    private V3Server _server = null!; // Started before the test.
    private EtcdClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _server = await V3Server.StartNetcdAsync(_directory.Child("data"), snapshotCount: 100, "--bcrypt-cost=4");
        _client = new EtcdClient(_server.ClientUrl);
    }

    public ValueTask DisposeAsync()
    {
        _client?.Dispose(); // Null if the server did not start.
        _server?.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Keys_are_written_and_read()
    {
        foreach (var (key, value) in new[] { ("k/b", "1"), ("k/a", "3"), ("k/c", "2"), ("l", "outside") })
        {
            await _client.PutAsync(key, value);
        }

        Assert.Equal("3", await _client.GetValAsync("k/a"));
        Assert.Equal("", await _client.GetValAsync("absent"));
        Assert.Equal(["k/a=3", "k/b=1", "k/c=2"], (await _client.GetRangeValAsync("k/")).Select(static pair => $"{pair.Key}={pair.Value}"));
        var sorted = await _client.GetAsync(new RangeRequest
        {
            Key = ByteString.CopyFromUtf8("k/"),
            RangeEnd = ByteString.CopyFromUtf8(EtcdClient.GetRangeEnd("k/")),
            SortTarget = RangeRequest.Types.SortTarget.Value,
            SortOrder = RangeRequest.Types.SortOrder.Descend,
            Limit = 2,
        });
        Assert.Equal(["k/a", "k/c"], sorted.Kvs.Select(static pair => pair.Key.ToStringUtf8()));
        Assert.True(sorted.More);
        Assert.Equal(1, (await _client.DeleteAsync("k/a")).Deleted);
        Assert.Equal(2, (await _client.DeleteRangeAsync("k/")).Deleted);
    }

    [Fact]
    public async Task Transactions_compare_and_change()
    {
        var key = ByteString.CopyFromUtf8("t");
        var create = new TxnRequest
        {
            Compare =
            {
                new Compare { Key = key, Target = Compare.Types.CompareTarget.Create, Result = Compare.Types.CompareResult.Equal },
            },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = key, Value = key } } },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = key } } },
        };
        Assert.True((await _client.TransactionAsync(create)).Succeeded);
        var second = await _client.TransactionAsync(create);
        Assert.False(second.Succeeded);
        Assert.Equal(key, Assert.Single(Assert.Single(second.Responses).ResponseRange.Kvs).Value);
    }

    [Fact]
    public async Task Leases_are_granted_kept_alive_and_revoked()
    {
        var lease = await _client.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600 });
        await _client.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("l"), Lease = lease.ID });
        using var timeout = new CancellationTokenSource(TestTimeout);
        var renewedTtls = new List<long>();
        await _client.LeaseKeepAlive(new LeaseKeepAliveRequest { ID = lease.ID }, response => renewedTtls.Add(response.TTL), timeout.Token);
        Assert.Equal([600], renewedTtls);
        Assert.Equal(600, (await _client.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = lease.ID })).GrantedTTL);

        var keepAlive = _client.LeaseKeepAlive(timeout, lease.ID, keepAliveTimeout: 10, communicationTimeout: 20_000);
        await _client.LeaseRevokeAsync(new LeaseRevokeRequest { ID = lease.ID });
        await keepAlive; // Completes when the client learns that the lease is revoked.
        Assert.Equal(0, (await _client.GetAsync("l")).Count);
    }

    [Fact]
    public async Task Watches_receive_changes()
    {
        using var timeout = new CancellationTokenSource(TestTimeout);
        var seen = Channel.CreateUnbounded<WatchResponse>();
        var watch = await _client.WatchRangeAsync("w/", (WatchResponse response) => seen.Writer.TryWrite(response));
        Assert.True((await seen.Reader.ReadAsync(timeout.Token)).Created);
        await _client.PutAsync("w/a", "1");
        await _client.DeleteAsync("w/a");
        var put = Assert.Single((await seen.Reader.ReadAsync(timeout.Token)).Events);
        var deletion = Assert.Single((await seen.Reader.ReadAsync(timeout.Token)).Events);
        Assert.Equal((Event.Types.EventType.Put, "1"), (put.Type, put.Kv.Value.ToStringUtf8()));
        Assert.Equal((Event.Types.EventType.Delete, "1"), (deletion.Type, deletion.PrevKv.Value.ToStringUtf8()));

        var past = Channel.CreateUnbounded<string>();
        await _client.GetWatchManager().WatchAsync(
            "w/a", startRevision: 1, change => past.Writer.TryWrite($"{change.Type} {change.Value}"));
        Assert.Equal("Put 1", await past.Reader.ReadAsync(timeout.Token));
        Assert.Equal("Delete ", await past.Reader.ReadAsync(timeout.Token));
        _client.CancelWatch(watch);
        await _client.PutAsync("w/a", "2");
        Assert.Equal("Put 2", await past.Reader.ReadAsync(timeout.Token));
        Assert.False(seen.Reader.TryRead(out _));
    }

    [Fact]
    public async Task A_user_with_a_password_has_the_permissions_of_its_role()
    {
        await _server.RequireAllAsync([.. AuthRequests.UserWith("app", AuthRequests.ReadWrite, "k/", "k0"), .. AuthRequests.EnableAuth()]);
        using var user = new EtcdClient(_server.ClientUrl, "app", AuthRequests.Password);
        using var timeout = new CancellationTokenSource(TestTimeout);
        var seen = Channel.CreateUnbounded<WatchResponse>();
        await user.WatchRangeAsync("k/", (WatchResponse response) => seen.Writer.TryWrite(response));
        Assert.Equal("", (await seen.Reader.ReadAsync(timeout.Token)).CancelReason);

        var lease = await user.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600 });
        var held = await user.LockAsync(new V3Lockpb.LockRequest { Name = ByteString.CopyFromUtf8("k/lock"), Lease = lease.ID });
        Assert.Equal(held.Key, Assert.Single((await seen.Reader.ReadAsync(timeout.Token)).Events).Kv.Key);
        await user.PutAsync("k/a", "1");
        Assert.Equal("1", await user.GetValAsync("k/a"));

        Assert.Equal(StatusCode.PermissionDenied, (await Assert.ThrowsAsync<RpcException>(() => user.PutAsync("l", "1"))).StatusCode);
        Assert.Equal(StatusCode.InvalidArgument, (await Assert.ThrowsAsync<RpcException>(() => _client.GetAsync("k/a"))).StatusCode);
    }

    [Fact]
    public async Task Member_list_status_snapshot_and_compaction_work()
    {
        var revision = (await _client.PutAsync("s", "in the snapshot")).Header.Revision;
        var member = Assert.Single((await _client.MemberListAsync(new MemberListRequest())).Members);
        var status = await _client.StatusAsync(new StatusRequest());
        Assert.Equal((member.ID, "3.5.33"), (status.Leader, status.Version));
        using var timeout = new CancellationTokenSource(TestTimeout);
        using var backup = new MemoryStream();
        await _client.Snapshot(new SnapshotRequest(), part => part.Blob.WriteTo(backup), timeout.Token);
        Assert.True(backup.ToArray().AsSpan().IndexOf("in the snapshot"u8) > 0);

        await _client.PutAsync("s", "2");
        await _client.CompactAsync(new CompactionRequest { Revision = revision + 1 });
        var refused = await Assert.ThrowsAsync<RpcException>(
            () => _client.GetAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("s"), Revision = revision }));
        Assert.Equal("etcdserver: mvcc: required revision has been compacted", refused.Status.Detail);
    }
}
