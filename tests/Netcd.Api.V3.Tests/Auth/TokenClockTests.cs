using System.Buffers.Text;
using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Messages;
using Netcd.Server.Tests.Cluster;
using Netcd.Simulation.Clients.V3;

namespace Netcd.Api.V3.Tests.Auth;

public sealed class TokenClockTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public async Task After_a_step_a_JWT_has_the_true_time_and_a_simple_token_lives_its_TTL_once(int hours)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(static options => options with { ServesV3 = true }, "a");
        var member = await cluster.LeaderAsync();
        var api = new InProcessV3Api(member, user: null, InProcessV3Api.Options);
        var signing = new InProcessV3Api(member, user: null, InProcessV3Api.Options with { JwtKey = new JwtKey("HS256", new byte[32]) });
        await CallAsync(new AuthUserAddRequest { Name = "root", Password = "p" }, token: "");
        await CallAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" }, token: "");
        await CallAsync(new AuthEnableRequest(), token: "");
        var login = new AuthenticateRequest { Name = "root", Password = "p" };
        var simple = ((AuthenticateResponse)await CallAsync(login, token: "")).Token;
        var read = new RangeRequest { Key = ByteString.CopyFromUtf8("k"), Serializable = true };

        cluster.Clock.StepWallClock(TimeSpan.FromHours(hours));
        await cluster.TickAsync(2);

        var jwt = (await signing.CallAsync<AuthenticateResponse>(login, "", CancellationToken.None)).Token;
        using var claims = JsonDocument.Parse(Base64Url.DecodeFromChars(jwt.Split('.')[1]));
        Assert.Equal(cluster.Clock.GetUtcNow().AddMinutes(5).ToUnixTimeSeconds(), claims.RootElement.GetProperty("exp").GetInt64());
        await CallAsync(read, simple);
        cluster.Clock.Jump(TimeSpan.FromMinutes(7));
        await cluster.TickAsync(2);
        Assert.Equal(StatusCode.Unauthenticated, (await Assert.ThrowsAsync<RpcException>(() => CallAsync(read, simple))).StatusCode);

        Task<IMessage> CallAsync(IMessage request, string token) => api.CallAsync<IMessage>(request, token, CancellationToken.None);
    }
}
