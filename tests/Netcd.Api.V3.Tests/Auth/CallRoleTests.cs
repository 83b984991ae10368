using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Messages;
using Netcd.Raft.Messages;
using Netcd.Simulation.Clients.V3;
using Netcd.TestKit.Files;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Tests.Auth;

/// <summary>Tests the calls that an operator has opened to a role. The user <c>u</c> has the role <c>u</c>.</summary>
public sealed class CallRoleTests : ContenderTestBase
{
    private const string Denied = "etcdserver: permission denied";

    private static readonly Dictionary<string, IMessage> Requests = new()
    {
        ["Snapshot"] = new SnapshotRequest(),
        ["Compact"] = new CompactionRequest { Revision = 1 },
        ["Defragment"] = new DefragmentRequest(),
        ["HashKV"] = new HashKVRequest(),
        ["UserAdd"] = new AuthUserAddRequest { Name = "v", Options = new() { NoPassword = true } },
    };

    [Theory]
    [InlineData("Snapshot", true)]
    [InlineData("Compact", true)]
    [InlineData("Defragment", true)]
    [InlineData("UserAdd", false)] // Members check its caller again when they apply it.
    public async Task A_role_gets_its_call_and_no_other(string call, bool isGrantable)
    {
        await EnableAuthAsync(Permission.Types.Type.Read);
        var options = OptionsWith((call, "other"), (call, "u"));

        foreach (var (name, request) in Requests)
        {
            Assert.Equal((name, name == call && isGrantable ? "OK" : Denied), (name, await TryAsync(Follower, "u", options, request)));
        }

        Assert.Equal(Denied, await TryAsync(Follower, "u", OptionsWith((call, "other")), Requests[call]));
        Assert.Equal("etcdserver: user name is empty", await TryAsync(Follower, user: null, options, Requests[call]));
        Assert.Equal("etcdserver: user name not found", await TryAsync(Follower, "other", options, Requests[call]));
        Assert.Equal("OK", await TryAsync(Follower, "root", OptionsWith(("Snapshot", "u")), Requests["Snapshot"]));
    }

    [Fact]
    public async Task Members_without_the_flag_apply_the_compaction_of_a_role_also_after_a_restart()
    {
        await AtLeaderAsync(new PutRequest { Key = Text("k") });
        await EnableAuthAsync(Permission.Types.Type.Read);
        var compaction = new CompactionRequest { Revision = 2 };
        Assert.Equal(Denied, await TryAsync(Leader, "u", OptionsWith(), compaction));

        Assert.Equal("OK", await TryAsync(Follower, "u", OptionsWith(("Compact", "u")), compaction));
        await AtLeaderAsync(new AuthUserDeleteRequest { Name = "u" });
        var name = Leader.Statistics.Self.Name;
        await Cluster.CrashAsync(name, CrashKind.LoseUnsynced);
        await Cluster.RestartAsync(name);

        await Cluster.TickUntilAsync(
            () => Cluster.Members.All(static member => member.V3.Store.CompactedRevision == 2), "all members to have compacted");
    }

    [Fact]
    public async Task A_member_that_lags_does_not_compact_for_a_revoked_role()
    {
        await EnableAuthAsync(Permission.Types.Type.Read);
        await Cluster.SettleAsync();
        Cluster.Network.ShouldDrop = message => message.To == Follower.Id && message.Type == MessageType.Append;
        await AtLeaderAsync(new AuthUserRevokeRoleRequest { Name = "u", Role = "u" });

        var compacting = TryAsync(Follower, "u", OptionsWith(("Compact", "u")), Requests["Compact"]);
        Cluster.Network.ShouldDrop = static _ => false;

        Assert.Equal(Denied, await Cluster.TickUntilDoneAsync(compacting));
    }

    [Fact]
    public async Task A_JWT_from_before_a_new_password_gets_no_snapshot()
    {
        await EnableAuthAsync(Permission.Types.Type.Read);
        await AtLeaderAsync(new AuthUserAddRequest { Name = "job", Password = "old" });
        await AtLeaderAsync(new AuthUserGrantRoleRequest { User = "job", Role = "u" });
        var options = OptionsWith(("Snapshot", "u")) with { JwtKey = new JwtKey("HS256", RandomNumberGenerator.GetBytes(32)) };
        var login = await new InProcessV3Api(Leader, user: null, options).CallAsync<AuthenticateResponse>(
            new AuthenticateRequest { Name = "job", Password = "old" }, CancellationToken.None);
        Assert.Equal("OK", await TryAsync(Leader, user: null, options, Requests["Snapshot"], login.Token));

        await AtLeaderAsync(new AuthUserChangePasswordRequest { Name = "job", Password = "new" });

        Assert.Equal(
            "etcdserver: revision of auth store is old", await TryAsync(Leader, user: null, options, Requests["Snapshot"], login.Token));
    }

    private static V3Options OptionsWith(params (string Call, string Role)[] grants) =>
        InProcessV3Api.Options with { CallRoles = [.. grants] };

    /// <summary>Waits with the clock running, since a defragmentation waits for a commit.</summary>
    private async Task<string> TryAsync(Member member, string? user, V3Options options, IMessage request, string token = "")
    {
        var call = new InProcessV3Api(member, user, options).CallAsync<IMessage>(request, token, CancellationToken.None);
        try
        {
            await (request is DefragmentRequest ? Cluster.TickUntilDoneAsync(call) : call.WaitAsync(TestTimeout));
            return "OK";
        }
        catch (RpcException failure)
        {
            return failure.Status.Detail;
        }
    }
}
