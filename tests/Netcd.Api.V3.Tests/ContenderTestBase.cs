using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Server.Tests.Cluster;
using Netcd.Simulation.Clients.V3;
using Netcd.Simulation.Network;
using Netcd.TestKit.Network;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Tests;

/// <summary>A cluster of three for tests of locks and elections. Its clock advances only when a test needs an election.</summary>
public abstract class ContenderTestBase : IAsyncLifetime
{
    private protected static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(60);

    private readonly Dictionary<(Member, string), InProcessV3Api> _apis = [];

    private protected RunningCluster Cluster { get; private set; } = null!; // Bootstrapped before each test.

    private protected Member Leader { get; set; } = null!;

    private protected Member Follower { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Cluster = await RunningCluster.BootstrapAsync(
            options => Adapt(options with { ServesV3 = true, SnapshotCount = 100, SnapshotCatchUpEntries = 50, PreVote = true }),
            "a",
            "b",
            "c");
        Cluster.Network.Status = MemoryNetwork.NetcdStatus;
        Cluster.Network.ServeLeaseRequest = (url, request) => SimulatedInquiry.ReadTimeToLiveAsync(Cluster[new Uri(url).Host], request);
        Leader = await Cluster.LeaderAsync();
        Follower = Cluster.Members.First(member => member != Leader);
        await Task.WhenAll(Enumerable.Range(1, 4).Select(GrantAsync));
    }

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    private protected virtual Server.Options.MemberOptions Adapt(Server.Options.MemberOptions options) => options;

    private protected static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    private protected static async Task<string> ErrorOfAsync(Task call)
    {
        var failure = await Assert.ThrowsAsync<RpcException>(() => call);
        return $"{failure.StatusCode} {failure.Status.Detail}";
    }

    private protected InProcessV3Api ApiOf(Member member, string user = "root")
    {
        if (!_apis.TryGetValue((member, user), out var api))
        {
            _apis[(member, user)] = api = new InProcessV3Api(member, user, new V3Options { ClientCertAuth = true });
        }

        return api;
    }

    private protected Task<TResponse> CallAsync<TResponse>(
        Member member, IMessage request, string user = "root", CancellationToken cancellationToken = default)
        where TResponse : IMessage =>
        ApiOf(member, user).CallAsync<TResponse>(request, cancellationToken).WaitAsync(TestTimeout, CancellationToken.None);

    private protected Task AtLeaderAsync(IMessage request) => CallAsync<IMessage>(Leader, request);

    private protected Task GrantAsync(int lease) => AtLeaderAsync(new LeaseGrantRequest { ID = lease, TTL = 100_000 });

    /// <summary>Lists all keys, oldest first, after the proposals that a member has already queued.</summary>
    private protected async Task<string[]> KeysAsync(Member member)
    {
        await CallAsync<IMessage>(member, new DeleteRangeRequest { Key = Text("barrier") });
        var all = new RangeRequest { Key = Text("\0"), RangeEnd = Text("\0"), SortTarget = RangeRequest.Types.SortTarget.Create };
        return [.. (await CallAsync<RangeResponse>(member, all)).Kvs.Select(static key => key.Key.ToStringUtf8())];
    }

    /// <summary>Enables authentication. The user <c>u</c> gets a permission on the keys under <c>n/</c>.</summary>
    private protected async Task EnableAuthAsync(Permission.Types.Type type)
    {
        foreach (var name in (string[])["root", "u"])
        {
            await AtLeaderAsync(new AuthRoleAddRequest { Name = name });
            await AtLeaderAsync(new AuthUserAddRequest { Name = name, Options = new() { NoPassword = true } });
            await AtLeaderAsync(new AuthUserGrantRoleRequest { User = name, Role = name });
        }

        var permission = new Permission { PermType = type, Key = Text("n/"), RangeEnd = Text("n0") };
        await AtLeaderAsync(new AuthRoleGrantPermissionRequest { Name = "u", Perm = permission });
        await AtLeaderAsync(new AuthEnableRequest());
    }

    /// <summary>Cuts the follower off during a change, then compacts the history and the log, so that it needs a snapshot.</summary>
    private protected async Task HideInSnapshotAsync(Func<Task> changeAsync)
    {
        Cluster.Network.Isolate(Follower.Id);
        await changeAsync();
        for (var i = 0; i < 300; i++)
        {
            await AtLeaderAsync(new PutRequest { Key = Text("filler") });
        }

        await AtLeaderAsync(new CompactionRequest { Revision = Leader.V3.Store.CurrentRevision });
        await Cluster.SnapshotsSavedAsync(Leader);
        await Cluster.TickAsync(count: 2);
        Cluster.Network.Reconnect(Follower.Id);
        await Cluster.TickUntilAsync(() => Follower.Progress.AppliedIndex >= Leader.Progress.AppliedIndex, "the follower to catch up");
        Assert.NotEqual(0, Cluster.Network.SnapshotCount);
    }
}
