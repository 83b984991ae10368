using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Messages;
using Netcd.Raft.Messages;
using Netcd.Server.Admission;
using Netcd.Server.Tests.Cluster;
using Netcd.Simulation.Clients.V3;
using Netcd.Wire;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Tests.Auth;

/// <summary>Tests that nothing is written with a password, or a token of it, after it was changed.</summary>
public sealed class OldPasswordTests : IAsyncLifetime
{
    private const string LoginFailed = "etcdserver: authentication failed, invalid user ID or password";
    private const string InvalidToken = "etcdserver: invalid auth token";

    private static readonly ByteString Key = ByteString.CopyFromUtf8("k");
    private static readonly AuthenticateRequest Login = new() { Name = "root", Password = "old" };
    private static readonly AuthUserChangePasswordRequest Change = new() { Name = "root", Password = "new" };

    private RunningCluster _cluster = null!; // Bootstrapped before each test.
    private Member _leader = null!;
    private InProcessV3Api _root = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await RunningCluster.BootstrapAsync(static options => options with { ServesV3 = true }, "a", "b", "c");
        _leader = await _cluster.LeaderAsync();
        _root = new InProcessV3Api(_leader, user: "root");
        foreach (var request in (IMessage[])
        [
            new LeaseGrantRequest { ID = 1, TTL = 600 }, new PutRequest { Key = Key, Lease = 1 },
            new AuthUserAddRequest { Name = "root", Password = "old" }, new AuthUserGrantRoleRequest { User = "root", Role = "root" },
            new AuthEnableRequest(),
        ])
        {
            Assert.Equal("OK", await CallAsync(_root, request, token: ""));
        }
    }

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData("simple", InvalidToken)]
    [InlineData("Basic cm9vdDpvbGQ=", LoginFailed)]
    [InlineData("jwt", "etcdserver: revision of auth store is old")]
    public async Task A_member_that_lags_writes_nothing_with_old_credentials(string kind, string refusal)
    {
        var follower = _cluster.Members.First(member => member != _leader);
        var jwtKey = kind == "jwt" ? new JwtKey("HS256", RandomNumberGenerator.GetBytes(32)) : null;
        var api = new InProcessV3Api(follower, user: null, InProcessV3Api.Options with { JwtKey = jwtKey });
        var token = (await api.CallAsync<AuthenticateResponse>(Login, CancellationToken.None)).Token; // Also caches the password.
        token = kind.StartsWith("Basic", StringComparison.Ordinal) ? kind : token;
        _cluster.Network.ShouldDrop = message => message.To == follower.Id && message.Type == MessageType.Append;
        Assert.Equal("OK", await CallAsync(_root, Change, token: ""));

        IMessage[] ofLeases = [new LeaseRevokeRequest { ID = 1 }, new LeaseGrantRequest { TTL = 60 }];
        IMessage[] writes = [new PutRequest { Key = Key }, new LockRequest { Name = Key, Lease = 1 }, .. ofLeases];
        var calls = Task.WhenAll(writes.Select(write => CallAsync(api, write, token)));
        await HealAsync(follower);

        Assert.All(await calls, status => Assert.Equal(refusal, status));
        Assert.Equal((2, 1), (_leader.V3.Store.CurrentRevision, _leader.V3.Store.Leases.Count));
    }

    [Fact]
    public async Task After_a_new_role_and_a_restart_a_JWT_still_lists_members_and_uses_leases()
    {
        var options = InProcessV3Api.Options with { JwtKey = new JwtKey("HS256", RandomNumberGenerator.GetBytes(32)) };
        var login = await new InProcessV3Api(_leader, user: null, options).CallAsync<AuthenticateResponse>(Login, CancellationToken.None);
        Assert.Equal("OK", await CallAsync(_root, new AuthRoleAddRequest { Name = "r" }, token: ""));
        var name = _leader.Statistics.Self.Name;
        await _cluster.StopAsync(name);
        var api = new InProcessV3Api(await _cluster.RestartAsync(name), user: null, options);
        await _cluster.PublishedAsync();

        Assert.Equal("OK", await CallAsync(api, new MemberListRequest(), login.Token));
        Assert.Equal("OK", await CallAsync(api, new LeaseGrantRequest { ID = 2, TTL = 60 }, login.Token));
        Assert.Equal("OK", await CallAsync(api, new LeaseRevokeRequest { ID = 2 }, login.Token));
        Assert.Equal("etcdserver: revision of auth store is old", await CallAsync(api, Change, login.Token));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)] // As etcd and netcd 0.7.0 issue it.
    public async Task After_a_new_password_and_a_restart_a_JWT_is_refused(bool hasDigest)
    {
        const string Old = "etcdserver: revision of auth store is old";
        var secret = RandomNumberGenerator.GetBytes(32);
        var options = InProcessV3Api.Options with { JwtKey = new JwtKey("HS256", secret) };
        var login = await new InProcessV3Api(_leader, user: null, options).CallAsync<AuthenticateResponse>(Login, CancellationToken.None);
        var token = hasDigest ? login.Token : WithoutDigest(login.Token, secret);
        Assert.Equal("OK", await CallAsync(_root, Change, token: ""));
        var name = _leader.Statistics.Self.Name;
        await _cluster.StopAsync(name);
        var api = new InProcessV3Api(await _cluster.RestartAsync(name), user: null, options);
        await _cluster.PublishedAsync();

        Assert.Equal(Old, await CallAsync(api, new MemberListRequest(), token));
        Assert.Equal(Old, await CallAsync(api, new LeaseGrantRequest { ID = 2, TTL = 60 }, token));
        Assert.Equal(Old, await CallAsync(api, new LeaseRevokeRequest { ID = 1 }, token));
    }

    /// <summary>The salt of a password that etcd 3.4 has proposed follows from the user and the auth revision, which a JWT shows.</summary>
    [Fact]
    public void The_digest_in_a_JWT_depends_on_the_salt_and_not_on_the_password()
    {
        var hash = PasswordHash.CreateDummy();
        var ofOtherPassword = hash[..^31] + PasswordHash.CreateDummy()[^31..];

        Assert.Equal(PasswordHash.DigestSalt(hash), PasswordHash.DigestSalt(ofOtherPassword));
        Assert.NotEqual(PasswordHash.DigestSalt(hash), PasswordHash.DigestSalt(PasswordHash.CreateDummy()));
    }

    /// <summary>An etcd that applies the entry of that login accepts its token, so the client must not learn it.</summary>
    [Fact]
    public async Task A_login_that_a_new_password_overtakes_fails()
    {
        var changing = await ProposeWithoutCommitAsync(Change, EntryKind.UserChangePassword);
        var loggingIn = await ProposeWithoutCommitAsync(Login, EntryKind.Authenticate);
        await HealAsync(_leader);

        Assert.Equal(("OK", LoginFailed), (await changing, await loggingIn));
    }

    private static string WithoutDigest(string token, byte[] secret)
    {
        var parts = token.Split('.');
        var claims = JsonNode.Parse(Base64Url.DecodeFromChars(parts[1]))!.AsObject();
        Assert.True(claims.Remove("netcdPasswordDigest"));
        var signed = $"{parts[0]}.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(claims.ToJsonString()))}";
        return $"{signed}.{Base64Url.EncodeToString(HMACSHA256.HashData(secret, Encoding.ASCII.GetBytes(signed)))}";
    }

    private static async Task<string> CallAsync(InProcessV3Api api, IMessage request, string token) =>
        await Record.ExceptionAsync(() => api.CallAsync<IMessage>(request, token, CancellationToken.None)) is { } failure
            ? Assert.IsType<RpcException>(failure).Status.Detail
            : "OK";

    private async Task<Task<string>> ProposeWithoutCommitAsync(IMessage request, EntryKind kind)
    {
        var sent = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _cluster.Network.ShouldDrop = message =>
        {
            if (message.Entries.Any(entry => message.Type == MessageType.Append && EntryEnvelope.Decode(entry.Data).Kind == kind))
            {
                sent.TrySetResult();
            }

            return message.Type == MessageType.AppendResponse;
        };
        var call = CallAsync(_root, request, token: "");
        await Task.WhenAny(sent.Task, call);
        return call;
    }

    private async Task HealAsync(Member member)
    {
        await _cluster.SettleAsync();
        var applied = member.Progress.AppliedIndex;
        _cluster.Network.ShouldDrop = static _ => false;
        await _cluster.TickUntilAsync(() => member.Progress.AppliedIndex > applied, "the lost entries");
    }
}
