using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Server.Tests.Cluster;
using Netcd.Simulation.Clients.V3;

namespace Netcd.Api.V3.Tests.Auth;

public sealed class InvertedRangeTests
{
    [Theory]
    [InlineData(null, "a")]
    [InlineData(StatusCode.PermissionDenied, "a", "b")] // A peer without a status is an etcd.
    public async Task A_range_that_ends_before_its_key_is_denied_only_in_a_mixed_cluster(StatusCode? refusal, params string[] names)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(static options => options with { ServesV3 = true }, names);
        var leader = await cluster.LeaderAsync();
        await cluster.TickAsync(count: 110); // Until the next probe.
        IMessage[] setUp =
        [
            new AuthUserAddRequest { Name = "root", Password = "p" }, new AuthUserGrantRoleRequest { User = "root", Role = "root" },
            new AuthUserAddRequest { Name = "u", Password = "p" }, new AuthRoleAddRequest { Name = "r" },
            new AuthUserGrantRoleRequest { User = "u", Role = "r" }, Grant("b"), Grant("e"), new AuthEnableRequest(),
        ];
        foreach (var request in setUp)
        {
            await new InProcessV3Api(leader, user: "root").CallAsync<IMessage>(request, CancellationToken.None);
        }

        var delete = new DeleteRangeRequest { Key = ByteString.CopyFromUtf8("e"), RangeEnd = ByteString.CopyFromUtf8("a") };
        var failure = await Record.ExceptionAsync(() => new InProcessV3Api(leader, user: "u").CallAsync<IMessage>(
            new TxnRequest { Success = { new RequestOp { RequestDeleteRange = delete } } }, CancellationToken.None));

        Assert.Equal(refusal, ((RpcException?)failure)?.StatusCode);
    }

    private static AuthRoleGrantPermissionRequest Grant(string key) =>
        new() { Name = "r", Perm = new() { PermType = Permission.Types.Type.Write, Key = ByteString.CopyFromUtf8(key) } };
}
