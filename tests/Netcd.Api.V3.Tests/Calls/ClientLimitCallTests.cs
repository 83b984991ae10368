using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Server.Admission;
using Netcd.Server.Tests.Cluster;
using Netcd.Simulation.Clients.V3;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Tests.Calls;

/// <summary>The clock stands still, so no limit refills.</summary>
public sealed class ClientLimitCallTests : IAsyncLifetime
{
    private static readonly PutRequest Put = new() { Key = ByteString.CopyFromUtf8("/registry/events/default/a") };

    private RunningCluster _cluster = null!; // Set before each test.
    private Member _member = null!;
    private InProcessV3Api _app = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await RunningCluster.BootstrapAsync(static options => options with { ServesV3 = true }, "a");
        _member = await _cluster.LeaderAsync();
        _app = new InProcessV3Api(_member, user: "app");
    }

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task A_client_beyond_its_rate_is_refused_but_may_still_renew_revoke_and_compact()
    {
        _member.Clients.Limits.Apply(LimitsFile.Parse("certificate app requests=2"));
        var lease = await _app.GrantAsync(new() { TTL = 60 }, CancellationToken.None);
        var put = await _app.PutAsync(Put, CancellationToken.None);

        await AssertRefusedAsync(_app.PutAsync(Put, CancellationToken.None), "requests=2 of certificate app");
        await AssertRefusedAsync(_app.RangeAsync(new() { Key = Put.Key }, CancellationToken.None), "requests=2 of certificate app");
        await _cluster.TickUntilDoneAsync(_app.CallAsync<LeaseKeepAliveResponse>(
            new LeaseKeepAliveRequest { ID = lease.ID }, CancellationToken.None));
        await _app.RevokeAsync(new() { ID = lease.ID }, CancellationToken.None);
        await _app.CompactAsync(new() { Revision = put.Header.Revision }, CancellationToken.None);
        await new InProcessV3Api(_member, user: "other").PutAsync(Put, CancellationToken.None);

        var usage = _member.Clients.ReadUsage()[0];
        Assert.Equal(("certificate app", 7L, 2L), (usage.Name, usage.Requests, usage.OverLimit));
        Assert.Equal(["/registry/events/"], usage.Prefixes);
    }

    [Fact]
    public async Task A_lease_counts_until_it_ends()
    {
        _member.Clients.Limits.Apply(LimitsFile.Parse("certificate app leases=1"));
        var lease = await _app.GrantAsync(new() { TTL = 60 }, CancellationToken.None);

        await AssertRefusedAsync(_app.GrantAsync(new() { TTL = 60 }, CancellationToken.None), "leases=1 of certificate app");
        await _app.RevokeAsync(new() { ID = lease.ID }, CancellationToken.None);
        await _app.GrantAsync(new() { TTL = 60 }, CancellationToken.None);
    }

    [Fact]
    public async Task With_authentication_the_limits_of_the_user_count()
    {
        await _app.CallAsync<AuthUserAddResponse>(new AuthUserAddRequest { Name = "root", Password = "pw" }, CancellationToken.None);
        await _app.CallAsync<AuthUserGrantRoleResponse>(
            new AuthUserGrantRoleRequest { User = "root", Role = "root" }, CancellationToken.None);
        await _app.CallAsync<AuthEnableResponse>(new AuthEnableRequest(), CancellationToken.None);
        _member.Clients.Limits.Apply(LimitsFile.Parse("user root requests=1"));
        var root = new InProcessV3Api(_member, user: "root");

        await root.PutAsync(Put, CancellationToken.None);

        await AssertRefusedAsync(root.PutAsync(Put, CancellationToken.None), "requests=1 of user root");
        await AssertRefusedAsync(root.CallAsync<LockResponse>(new LockRequest(), CancellationToken.None), "requests=1 of user root");
    }

    [Fact]
    public async Task A_watch_beyond_the_limit_is_canceled_with_the_reason()
    {
        _member.Clients.Limits.Apply(LimitsFile.Parse("certificate app watches=1"));
        var (requests, responses) = (Channel.CreateUnbounded<WatchRequest>(), Channel.CreateUnbounded<WatchResponse>());
        using var stop = new CancellationTokenSource();
        var running = _app.Watch(response => responses.Writer.WriteAsync(response).AsTask()).RunAsync(requests.Reader, stop.Token);
        var create = new WatchRequest { CreateRequest = new() { Key = Put.Key } };

        var first = await SendAsync(create);
        Assert.Equal("etcdserver: too many requests: limit watches=1 of certificate app", (await SendAsync(create)).CancelReason);
        await SendAsync(new() { CancelRequest = new() { WatchId = first.WatchId } });
        Assert.False((await SendAsync(create)).Canceled);

        // Reloads reach the open stream.
        _member.Clients.Limits.Apply(LimitsFile.Parse(""));
        Assert.False((await SendAsync(create)).Canceled);
        _member.Clients.Limits.Apply(LimitsFile.Parse("certificate app watches=1"));
        Assert.Equal((false, true), ((await SendAsync(create)).Canceled, (await SendAsync(create)).Canceled));

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);

        async Task<WatchResponse> SendAsync(WatchRequest request)
        {
            await requests.Writer.WriteAsync(request);
            return await responses.Reader.ReadAsync();
        }
    }

    [Fact]
    public async Task Every_write_of_a_flood_that_is_held_back_is_applied()
    {
        var (large, revision) = (new PutRequest(Put) { Value = ByteString.CopyFrom(new byte[100_000]) }, _member.V3.Store.CurrentRevision);
        _member.Clients.ReportContention();

        await Task.WhenAll([.. Enumerable.Range(0, 40).Select(_ => _app.PutAsync(large, CancellationToken.None))]);

        Assert.Equal(revision + 40, _member.V3.Store.CurrentRevision);
    }

    [Fact]
    public async Task Every_read_of_a_flood_is_served_under_contention()
    {
        await _app.PutAsync(new(Put) { Value = ByteString.CopyFrom(new byte[100_000]) }, CancellationToken.None);
        _member.Clients.ReportContention();

        var ranges = await Task.WhenAll(
            Enumerable.Range(0, 40).Select(_ => _app.RangeAsync(new() { Key = Put.Key }, CancellationToken.None)));

        Assert.All(ranges, static range => Assert.Single(range.Kvs));
    }

    [Fact]
    [Trait("Tier", "Integration")]
    public async Task A_response_of_many_chunks_is_whole_under_contention()
    {
        var value = ByteString.CopyFrom(new byte[200_000]);
        await Task.WhenAll(Enumerable.Range(0, 8).Select(
            number => _app.PutAsync(new() { Key = ByteString.CopyFromUtf8($"k{number}"), Value = value }, CancellationToken.None)));
        _member.Clients.ReportContention();
        var all = new RangeRequest { Key = ByteString.CopyFromUtf8("k"), RangeEnd = ByteString.CopyFromUtf8("l") };

        var ranges = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => _app.RangeAsync(all, CancellationToken.None)));

        Assert.All(ranges, range => Assert.Equal(Enumerable.Repeat(value, 8), range.Kvs.Select(static pair => pair.Value)));
    }

    private static async Task AssertRefusedAsync(Task call, string limit)
    {
        var status = (await Assert.ThrowsAsync<RpcException>(() => call)).Status;
        Assert.Equal((StatusCode.ResourceExhausted, $"etcdserver: too many requests: limit {limit}"), (status.StatusCode, status.Detail));
    }
}
