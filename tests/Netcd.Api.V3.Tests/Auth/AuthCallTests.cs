using System.Text;
using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc;
using Netcd.Mvcc.Persistence;
using Netcd.Server.Options;
using Netcd.Server.Tests;
using Netcd.Simulation.Clients.V3;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;

namespace Netcd.Api.V3.Tests.Auth;

/// <summary>Tests simple tokens, and watches whose permissions change. The user <c>u</c> may read <c>a</c> and <c>b</c>.</summary>
public sealed class AuthCallTests : IAsyncLifetime
{
    private const string InvalidToken = "etcdserver: invalid auth token";
    private const string Denied = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";

    private static readonly TimeSpan Ttl = InProcessV3Api.Options.TokenTtl;

    private readonly Channel<WatchRequest> _requests = Channel.CreateUnbounded<WatchRequest>();
    private RunningMember _running = null!; // Started before each test.
    private InProcessV3Api _api = null!;
    private string _root = "";
    private string _user = "";

    public async ValueTask InitializeAsync()
    {
        _running = await RunningMember.StartAsync(
            new MemoryFileSystem(), new MemberOptions { Name = "default", DataDirectory = "/data", ServesV3 = true });
        _api = new InProcessV3Api(_running.Member);
        foreach (var name in (string[])["root", "u"])
        {
            await AsRootAsync(new AuthRoleAddRequest { Name = name });
            await AsRootAsync(new AuthUserAddRequest { Name = name, Password = "p" });
            await AsRootAsync(new AuthUserGrantRoleRequest { User = name, Role = name });
        }

        await GrantAsync("a");
        await GrantAsync("b");
        await AsRootAsync(new AuthEnableRequest());
        (_root, _user) = (await LogInAsync("root"), await LogInAsync("u"));
    }

    public async ValueTask DisposeAsync() => await _running.DisposeAsync();

    [Fact]
    public async Task A_token_lasts_while_it_is_used_and_expires_when_it_is_not()
    {
        for (var i = 0; i < 3; i++)
        {
            await AdvanceAsync(Ttl);
            Assert.Equal("OK", await ReadAsync(_user));
            await LogInAsync("root"); // Follows the renewal in the log.
        }

        Assert.Equal(InvalidToken, await ReadAsync(_root));
        await AdvanceAsync(1.25 * Ttl);
        Assert.Equal(InvalidToken, await ReadAsync(_user));
    }

    [Fact]
    public async Task A_token_survives_a_restart_and_a_change_of_roles_but_not_a_new_password()
    {
        await _running.RestartAsync();
        _api = new InProcessV3Api(_running.Member);
        await GrantAsync("c");
        Assert.Equal("OK", await ReadAsync(_user));

        await AsRootAsync(new AuthUserChangePasswordRequest { Name = "u", Password = "p" });
        Assert.Equal(InvalidToken, await ReadAsync(_user));
    }

    [Fact]
    public async Task A_token_does_not_pass_to_a_new_user_of_the_same_name()
    {
        Assert.Equal("OK", await ReadAsync(_user));
        await AsRootAsync(new AuthUserDeleteRequest { Name = "u" });
        await AsRootAsync(new AuthUserAddRequest { Name = "u", Password = "p" });
        await AsRootAsync(new AuthUserGrantRoleRequest { User = "u", Role = "u" });

        Assert.Equal(InvalidToken, await ReadAsync(_user));
    }

    [Fact]
    public async Task A_name_that_etcd_could_not_store_is_rejected()
    {
        await AsRootAsync(new AuthRoleAddRequest { Name = new string('x', 32_768) });

        var failure = await Assert.ThrowsAsync<RpcException>(() => AsRootAsync(new AuthRoleAddRequest { Name = new string('ä', 16_385) }));

        Assert.Equal("etcdserver: user or role name is longer than 32768 bytes", failure.Status.Detail);
    }

    [Fact]
    public async Task The_stored_state_has_no_token_and_no_password()
    {
        await AsRootAsync(new AuthUserAddRequest { Name = "v", Password = "a secret phrase" });
        var snapshot = ((MvccStore)_running.Member.V3.Store).Freeze();
        var stored = new StringBuilder();
        foreach (var bucket in MvccLoader.Buckets)
        {
            snapshot.Read(bucket, (key, value) => stored.Append(Encoding.Latin1.GetString([.. key, .. value])));
        }

        var text = stored.ToString();
        Assert.Contains("$2a$04$", text, StringComparison.Ordinal);
        Assert.All((string[])[_user[..16], "a secret phrase"], secret => Assert.DoesNotContain(secret, text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_write_that_a_change_of_roles_overtakes_is_checked_again()
    {
        var writes = new List<Task>();
        for (var i = 0; i < 20; i++)
        {
            writes.Add(AsRootAsync(new AuthRoleAddRequest { Name = $"role {i}" }));
            writes.Add(PutAsync("a"));
        }

        await Task.WhenAll(writes);

        Assert.Equal(21, _running.Member.V3.Store.CurrentRevision);
    }

    [Fact]
    public async Task A_watch_ends_without_a_further_event_when_its_user_loses_the_permission()
    {
        Watch("a", id: 1);
        Watch("b", id: 2);
        Watch("c", id: 3);

        var responses = await ReadWatchAsync(_user, count: 5, async () =>
        {
            await AsRootAsync(new AuthRoleRevokePermissionRequest { Role = "u", Key = Text("a") });
            await PutAsync("a");
            await PutAsync("b");
        });

        Assert.Equal(["1 created", "2 created", $"-1 {Denied}", "2 event", $"1 {Denied}"], responses);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("no user")]
    public async Task Streams_end_as_unavailable_when_authentication_is_enabled_so_that_their_client_logs_in(string? certificate)
    {
        await AsRootAsync(new LeaseGrantRequest { ID = 1, TTL = 3600 });
        await AsRootAsync(new PutRequest { Key = Text("a"), Lease = 1 });
        var caller = new InProcessV3Api(_running.Member, certificate);
        Watch("a", id: 1);

        foreach (var run in (Func<Task>[])
        [
            () => caller.Watch(_ => EnableAsync()).RunAsync(_requests.Reader, CancellationToken.None),
            () => caller.KeepAliveAsync(lease: 1, token: "", EnableAsync),
        ])
        {
            _root = await LogInAsync("root");
            await AsRootAsync(new AuthDisableRequest());
            Assert.Equal(StatusCode.Unavailable, (await Assert.ThrowsAsync<RpcException>(run).WaitAsync(Poll.Deadline)).StatusCode);
        }
    }

    [Fact]
    public async Task A_watch_with_the_certificate_of_a_reader_goes_on_when_authentication_is_enabled()
    {
        await AsRootAsync(new AuthDisableRequest());
        Watch("a", id: 1);

        var responses = await ReadWatchAsync("", count: 2, certificate: "u", changeAsync: async () =>
        {
            await EnableAsync();
            _root = await LogInAsync("root");
            await PutAsync("a");
        });

        Assert.Equal(["1 created", "1 event"], responses);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Renewals_outlive_their_token_and_a_change_of_roles_but_not_the_password(bool isJwt)
    {
        var jwtKey = isJwt ? new JwtKey("HS256", new byte[32]) : null;
        _api = new InProcessV3Api(_running.Member, user: null, InProcessV3Api.Options with { JwtKey = jwtKey });
        var root = new InProcessV3Api(_running.Member, user: "root");
        await AsRootAsync(new AuthRoleGrantPermissionRequest
        {
            Name = "u",
            Perm = new() { Key = Text("c"), PermType = Permission.Types.Type.Write },
        });
        await AsRootAsync(new LeaseGrantRequest { ID = 1, TTL = 3600 });
        await AsRootAsync(new PutRequest { Key = Text("c"), Lease = 1 });
        var (token, hasNewPassword) = (await LogInAsync("u"), false);

        var failure = await Assert.ThrowsAsync<RpcException>(() => _api.KeepAliveAsync(
            lease: 1,
            token,
            () => AdvanceAsync(2 * Ttl),
            () => root.CallAsync<IMessage>(new AuthRoleAddRequest { Name = "r" }, CancellationToken.None),
            () =>
            {
                hasNewPassword = true;
                return root.CallAsync<IMessage>(new AuthUserChangePasswordRequest { Name = "u", Password = "q" }, CancellationToken.None);
            }));

        Assert.Equal((true, InvalidToken), (hasNewPassword, failure.Status.Detail));
    }

    [Fact]
    public async Task A_certificate_of_no_user_may_probe_but_not_write()
    {
        var probe = new InProcessV3Api(_running.Member, user: "probe");
        foreach (var request in (IMessage[])[new MemberListRequest(), new AlarmRequest(), new StatusRequest()])
        {
            await probe.CallAsync<IMessage>(request, CancellationToken.None);
        }

        var failure = await Assert.ThrowsAsync<RpcException>(() => probe.PutAsync(new() { Key = Text("a") }, CancellationToken.None));
        Assert.Equal(StatusCode.PermissionDenied, failure.StatusCode);
    }

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    private Task<IMessage> AsRootAsync(IMessage request) => _api.CallAsync<IMessage>(request, _root, CancellationToken.None);

    private Task<IMessage> EnableAsync() => AsRootAsync(new AuthEnableRequest());

    private Task<IMessage> PutAsync(string key) => AsRootAsync(new PutRequest { Key = Text(key) });

    private Task<IMessage> GrantAsync(string key) =>
        AsRootAsync(new AuthRoleGrantPermissionRequest { Name = "u", Perm = new() { Key = Text(key) } });

    private async Task<string> LogInAsync(string name) =>
        (await _api.CallAsync<AuthenticateResponse>(new AuthenticateRequest { Name = name, Password = "p" }, CancellationToken.None)).Token;

    private async Task AdvanceAsync(TimeSpan time)
    {
        _running.Clock.Advance(time);
        await _running.Member.DrainInboxAsync();
    }

    private async Task<string> ReadAsync(string token)
    {
        var failure = await Record.ExceptionAsync(
            () => _api.CallAsync<IMessage>(new RangeRequest { Key = Text("a") }, token, CancellationToken.None));
        return failure is null ? "OK" : Assert.IsType<RpcException>(failure).Status.Detail;
    }

    private void Watch(string key, long id) =>
        _requests.Writer.TryWrite(new WatchRequest { CreateRequest = new() { Key = Text(key), WatchId = id } });

    /// <summary>Reads responses. The stream pauses for <paramref name="changeAsync"/> once it has handled all requests.</summary>
    private async Task<List<string>> ReadWatchAsync(string token, int count, Func<Task> changeAsync, string? certificate = null)
    {
        var (responses, requestCount) = (new List<string>(), _requests.Reader.Count);
        var stream = new InProcessV3Api(_running.Member, certificate).Watch(
            response =>
            {
                responses.Add($"{response.WatchId} {(response.Canceled ? response.CancelReason : response.Created ? "created" : "event")}");
                return responses.Count == count ? throw new EndOfStreamException()
                    : responses.Count == requestCount ? changeAsync()
                    : Task.CompletedTask;
            },
            token);
        await Assert.ThrowsAsync<EndOfStreamException>(
            () => stream.RunAsync(_requests.Reader, CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(20)));
        return responses;
    }
}
