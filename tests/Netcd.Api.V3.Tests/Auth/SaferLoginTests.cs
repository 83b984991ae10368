using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Messages;
using Netcd.Server.Tests.Cluster;
using Netcd.Simulation.Clients.V3;

namespace Netcd.Api.V3.Tests.Auth;

/// <summary>Tests a member whose peer has stricter settings for logins.</summary>
public sealed class SaferLoginTests
{
    [Theory]
    [InlineData("auth-token-ttl")]
    [InlineData("auth-token ttl")]
    public async Task The_shortest_TTL_and_the_highest_cost_hold(string flag)
    {
        await using var cluster = RunningCluster.Create(static options => options with
        {
            ServesV3 = true,
            InitialCluster = [RunningCluster.InitialMemberOf("a"), RunningCluster.InitialMemberOf("b")],
        });
        cluster.Network.Status = System.Text.Encoding.UTF8.GetBytes(
            $$$"""{"v3Revision":1,"historyId":"0-0","settings":{"{{{flag}}}":"1m0s","bcrypt-cost":"5"}}""");
        await cluster.RestartAsync("a");
        await cluster.RestartAsync("b");
        await cluster.PublishedAsync();
        var member = await cluster.LeaderAsync();
        await cluster.TickUntilAsync(() => member.SaferSettings.RaiseBcryptCost(4) > 4, "the peer's settings");
        var key = flag == "auth-token ttl" ? new JwtKey("HS256", new byte[32]) : null;
        var api = new InProcessV3Api(member, user: null, InProcessV3Api.Options with { JwtKey = key });
        await CallAsync(new AuthUserAddRequest { Name = "root", Password = "p" }, token: "");
        await CallAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" }, token: "");
        await CallAsync(new AuthEnableRequest(), token: "");
        var login = (AuthenticateResponse)await CallAsync(new AuthenticateRequest { Name = "root", Password = "p" }, token: "");
        var read = new RangeRequest { Key = ByteString.CopyFromUtf8("k"), Serializable = true };
        await CallAsync(read, login.Token);

        cluster.Clock.Jump(TimeSpan.FromMinutes(2));

        Assert.Equal(StatusCode.Unauthenticated, (await Assert.ThrowsAsync<RpcException>(() => CallAsync(read, login.Token))).StatusCode);
        Assert.StartsWith("$2a$05$", member.V3.Users.PeekUser("root"u8.ToArray())?.User.PasswordHash, StringComparison.Ordinal);

        Task<IMessage> CallAsync(IMessage request, string token) => api.CallAsync<IMessage>(request, token, CancellationToken.None);
    }
}
