using Google.Protobuf;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Messages;

namespace Netcd.Api.V3.Tests.Guarantees;

public sealed class UserGuaranteeTests : GuaranteeTestBase
{
    [Fact]
    public async Task A_request_is_judged_by_the_last_confirmed_grant_of_each_range()
    {
        await EnableAuthAsync(Permission.Types.Type.Read);
        List<Permission> confirmed = [];
        for (var step = 0; step < Steps(300); step++)
        {
            // Many permissions start at one key, and half of the changes are of an earlier one.
            var next = new Permission(Draw.Next<Permission>()) { Key = Text(Random.Pick(["a", "f"])) };
            next = confirmed.Count > 0 && Random.OneIn(2) ? new(Random.Pick(confirmed)) { PermType = next.PermType } : next;
            var isGrant = Random.Below(6) >= confirmed.Count;
            IMessage change = isGrant
                ? new AuthRoleGrantPermissionRequest { Name = "u", Perm = next }
                : new AuthRoleRevokePermissionRequest { Role = "u", Key = next.Key, RangeEnd = next.RangeEnd };
            if (await SendAsync(AnyMember(), change) is { Error: null })
            {
                confirmed.RemoveAll(old => old.Key == next.Key && old.RangeEnd == next.RangeEnd);
                confirmed.AddRange(isGrant ? [next] : []);
            }

            var key = Draw.NextKey();
            var types = confirmed.Where(one => KeyModel.Covers(one.Key, one.RangeEnd, key)).Select(static one => one.PermType).ToList();
            var put = await SendAsync(AnyMember(), new PutRequest { Key = key }, user: "u");
            var read = await SendAsync(AnyMember(), new RangeRequest { Key = key }, user: "u");
            var expected = (types.Except([Permission.Types.Type.Read]).Any(), types.Except([Permission.Types.Type.Write]).Any());
            Holds(guarantee: isGrant ? 28 : 27, (put.Error is null, read.Error is null) == expected, $"after {change}: {put}; {read}");
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(12)]
    public async Task Each_key_and_prefix_of_a_role_can_be_lowered(int services)
    {
        await RequireAsync<IMessage>(new AuthRoleAddRequest { Name = "app" });
        var grants =
            from type in (Permission.Types.Type[])[Permission.Types.Type.Readwrite, Permission.Types.Type.Read]
            from service in Enumerable.Range(start: 0, services).Reverse()
            from end in (string[])["", $"{service}0"]
            select new Permission { PermType = type, Key = Text($"{service}/"), RangeEnd = Text(end) };
        foreach (var grant in grants)
        {
            await RequireAsync<IMessage>(new AuthRoleGrantPermissionRequest { Name = "app", Perm = grant });
        }

        var role = await RequireAsync<AuthRoleGetResponse>(new AuthRoleGetRequest { Role = "app" });
        Assert.Equal(Enumerable.Repeat(Permission.Types.Type.Read, 2 * services), role.Perm.Select(static left => left.PermType));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_call_succeeds_with_a_token_from_before_a_new_password(bool isJwt)
    {
        Options = Options with { JwtKey = isJwt ? new JwtKey("HS256", new byte[32]) : null };
        await EnableAuthAsync(Permission.Types.Type.Read);
        await RequireAsync<IMessage>(new AuthUserAddRequest { Name = "admin", Password = "old" });
        await RequireAsync<IMessage>(new AuthUserGrantRoleRequest { User = "admin", Role = "root" });
        var token = (await RequireAsync<AuthenticateResponse>(new AuthenticateRequest { Name = "admin", Password = "old" })).Token;
        foreach (var role in (string[])["first", "second"])
        {
            Assert.Null((await SendAsync(Leader, new AuthRoleAddRequest { Name = role }, token: token)).Error);
        }

        await RequireAsync<IMessage>(new AuthUserChangePasswordRequest { Name = "admin", Password = "new" });
        var name = Follower.Statistics.Self.Name;
        await Cluster.StopAsync(name);
        var restarted = await Cluster.RestartAsync(name);
        await Cluster.PublishedAsync();

        // A watch reports a refusal in a response. The other two need no credentials.
        foreach (var method in Methods.Where(static one => one.Service.Name is not ("Watch" or "Health") && one.Name != "Authenticate"))
        {
            var request = Draw.Next(method.InputType);
            var member = Random.Pick([Leader, restarted]);
            var reply = await SendAsync(member, request, method.Name, token: token);
            Holds(guarantee: 29, reply.Responses.Count == 0, $"{method.Name} {request} gets {reply}");
        }
    }

    [Fact]
    public async Task Nobody_gets_an_empty_password_without_asking_for_it()
    {
        await EnableAuthAsync(Permission.Types.Type.Read);
        for (var step = 0; step < Steps(20); step++)
        {
            var added = new AuthUserAddRequest(Draw.Next<AuthUserAddRequest>()) { Name = $"user{step}" };
            await RequireAsync<IMessage>(added);
            var login = new AuthenticateRequest
            {
                Name = added.Name,
                Password = added is { Password: "", HashedPassword: not "" } ? "hashed" : added.Password,
            };

            var reply = await BeginAsync(Leader, login);

            Holds(guarantee: 34, reply.Error is null == added.Options is not { NoPassword: true }, $"after {added}, {login} gets {reply}");
        }
    }
}
