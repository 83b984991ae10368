using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit;
using Netcd.TestKit.Processes;
using static Netcd.Conformance.V3.Tests.Users.AuthRequests;

namespace Netcd.Conformance.V3.Tests.Users;

/// <summary>Sends the same requests to etcd 3.5 and netcd, and compares each response and the auth revision after it.</summary>
/// <remarks>
/// Deliberate differences, besides those marked in <see cref="PermissionCases"/>:
/// <list type="bullet">
/// <item>As in etcd 3.4, the gateway has its error body and status 412 for code 9, and a list of alarms has no header.</item>
/// <item>A range that ends before its key needs the permission on that key. In etcd, it also depends on the shape of a search tree.</item>
/// <item>A grant always replaces the old permission. etcd replaces only the first permission of a start key.</item>
/// <item>A password for a user without one is refused. etcd confirms it, and drops it.</item>
/// <item>A user that is added with a hash alone has that password. In etcd, its password is empty.</item>
/// </list>
/// </remarks>
public sealed class AuthComparisonTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly string[] Denials = ["permission denied", "user name is empty", "invalid auth token"];

    private readonly TemporaryDirectory _directory = new();
    private readonly List<string> _differences = [];
    private V3Caller _etcd = null!; // Started before each test.
    private V3Caller _netcd = null!;
    private bool _comparesDenials;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, LongRun.Choose(inCi: 1, inLongRun: 40))];

    public async ValueTask InitializeAsync()
    {
        var starting = V3Caller.StartAsync(ServerProgram.Etcd35, _directory.Child("etcd"));
        _netcd = await V3Caller.StartAsync(V3Caller.Netcd, _directory.Child("netcd"));
        _etcd = await starting;
        _comparesDenials = await ServerProgram.IsEtcd35StrictAsync();
    }

    public ValueTask DisposeAsync()
    {
        _etcd?.Dispose(); // Null if it did not start.
        _netcd?.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(V3Transport.Grpc)]
    [InlineData(V3Transport.Json)]
    public async Task Both_respond_identically_to_every_method_option_and_error(V3Transport transport)
    {
        var coverage = new RequestCoverage();
        foreach (var (user, request) in AuthScript.Steps())
        {
            coverage.Record(request);
            await CompareAsync(transport, user, request);
        }

        AssertNoDifference();
        Assert.Empty(coverage.Missing(AuthScript.Methods.Select(static method => method.InputType)));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Both_respond_identically_to_random_users_roles_and_requests(int seed)
    {
        var transports = new Random(-seed - 1000);
        var (allowed, denied) = (0, 0);
        foreach (var (user, request) in new RandomAuthSteps(seed).Take(700))
        {
            var reply = await CompareAsync((V3Transport)transports.Next(2), user, request);
            if (user is not (null or Root) && ServerMethods.Of(request).Service.Name == "KV")
            {
                allowed += reply.Error is null ? 1 : 0;
                denied += reply.Error == PermissionCases.Denied ? 1 : 0;
            }
        }

        AssertNoDifference();
        output.WriteLine($"Key requests of users: {allowed} allowed, {denied} denied.");
        Assert.True(allowed > 10 && denied > 10, "The steps do not exercise permissions.");
    }

    [Fact]
    [Trait("Tier", "Release")]
    public Task They_do_so_with_a_second_seed() => Both_respond_identically_to_random_users_roles_and_requests(seed: 2);

    [Fact]
    public async Task Both_send_the_same_events_to_a_user()
    {
        foreach (var request in (IMessage[])[.. UserWith("alice", Read, "a", "c"), .. EnableAuth(), LogIn("alice"), LogIn(Root)])
        {
            await CompareAsync(V3Transport.Grpc, user: null, request);
        }

        using var expected = _etcd.Watch("alice");
        using var actual = _netcd.Watch("alice");
        foreach (var end in (string[])["d", "c"]) // The stream outlives the rejection of the first.
        {
            var create = new WatchCreateRequest { Key = Text("a"), RangeEnd = Text(end), PrevKv = true };
            await Task.WhenAll(expected.CreateAsync(create), actual.CreateAsync(create));
            Assert.Equal(await expected.NextAsync(), await actual.NextAsync());
        }

        foreach (var request in (IMessage[])[Put("a"), Put("b"), Put("a"), Delete("a", "z")])
        {
            await CompareAsync(V3Transport.Grpc, Root, Put("c"));
            await CompareAsync(V3Transport.Grpc, Root, request);
            Assert.Equal(await expected.NextAsync(), await actual.NextAsync());
        }

        AssertNoDifference();
    }

    [Theory]
    [InlineData(V3Transport.Grpc)]
    [InlineData(V3Transport.Json)]
    [InlineData(V3Transport.WebSocket)]
    public async Task Both_hand_over_to_a_waiting_call(V3Transport transport)
    {
        Assert.Equal(await HandOverAsync(_etcd), await HandOverAsync(_netcd));

        async Task<List<string>> HandOverAsync(V3Caller server)
        {
            List<string> transcript = [];
            await server.RequireAllAsync(user: null, GrantLease(1), GrantLease(2), GrantLease(3), LockOf("n", lease: 1));
            foreach (var (request, lease) in ((IMessage, long)[])[(LockOf("n", lease: 2), 2), (Campaign("n", lease: 3, "v"), 3)])
            {
                var waiting = server.CallAsync(transport, user: null, request);
                await Poll.UntilAsync(
                    "the call waits",
                    async () => ((RangeResponse)await server.RequireAsync(user: null, Get($"n/{lease}"))).Kvs.FirstOrDefault(),
                    explain: () => $"{request}");
                Assert.False(waiting.IsCompleted);
                await server.RequireAsync(user: null, new LeaseRevokeRequest { ID = lease - 1 });
                transcript.Add((await waiting).Text);
                var observe = new LeaderRequest { Name = Text("n") };
                transcript.Add((await server.CallAsync(transport, user: null, observe, ServerMethods.Observe)).Text);
            }

            return transcript;
        }
    }

    private static bool IsDenial(V3Reply reply) => Denials.Any(text => reply.Error?.Contains(text, StringComparison.Ordinal) == true);

    private void AssertNoDifference() =>
        Assert.True(_differences.Count == 0, $"{_differences.Count} differences\n{string.Join('\n', _differences.Take(20))}");

    private async Task<V3Reply> CompareAsync(V3Transport transport, string? user, IMessage request)
    {
        var (reply, netcd) = await ObserveAsync(_netcd, transport, user, request);
        if (!_comparesDenials && user != Root && IsDenial(reply))
        {
            return reply; // An older etcd might execute it.
        }

        if (request is AuthRoleGrantPermissionRequest grant && reply.Error is null)
        {
            await RevokeIfEtcdWouldKeepAsync(user, grant);
        }

        var (_, etcd) = await ObserveAsync(_etcd, transport, user, request);
        if (etcd != netcd)
        {
            _differences.Add($"{transport} as {user ?? "nobody"}: {request.Descriptor.Name} {request}\n  etcd  {etcd}\n  netcd {netcd}");
        }

        return reply;
    }

    /// <summary>etcd replaces only the first permission of a start key. netcd lowers any other by revoking it first.</summary>
    private async Task RevokeIfEtcdWouldKeepAsync(string? user, AuthRoleGrantPermissionRequest grant)
    {
        var role = (await _etcd.CallAsync(V3Transport.Grpc, user, new AuthRoleGetRequest { Role = grant.Name })).Response;
        var next = grant.Perm;
        if (role is AuthRoleGetResponse found && next.PermType != Permission.Types.Type.Readwrite
            && found.Perm.Where(old => old.Key == next.Key).Skip(1)
                .Any(old => old.RangeEnd == next.RangeEnd && old.PermType != next.PermType))
        {
            var revocation = new AuthRoleRevokePermissionRequest { Role = grant.Name, Key = next.Key, RangeEnd = next.RangeEnd };
            await _etcd.CallAsync(V3Transport.Grpc, user, revocation);
        }
    }

    private static async Task<(V3Reply Reply, string Text)> ObserveAsync(
        V3Caller server, V3Transport transport, string? user, IMessage request)
    {
        var reply = await server.CallAsync(transport, user, request);
        var text = (request, reply.Response) switch
        {
            (_, LeaseTimeToLiveResponse { TTL: > 0 } lease) => WithoutTime(lease),
            (_, AlarmResponse alarms) => $"{alarms.Alarms}",
            (LockRequest { Lease: 0 } or CampaignRequest { Lease: 0 }, not null) => "acquired with a lease of the server's choice",
            _ => reply.Text,
        };
        var httpStatus = reply.HttpStatus == 412 ? 400 : reply.HttpStatus;
        return (reply, $"{httpStatus} {text}; {await ReadAuthStatusAsync(server)}");
    }

    /// <summary>Leaves out the seconds that are left, and sorts the keys, which etcd keeps in a hash map.</summary>
    private static string WithoutTime(LeaseTimeToLiveResponse lease) =>
        $"{lease.ID} {lease.GrantedTTL} {string.Join(',', lease.Keys.Select(static key => key.ToBase64()).Order(StringComparer.Ordinal))}";

    /// <summary>Logs in as root again when its token has ended.</summary>
    private static async Task<string> ReadAuthStatusAsync(V3Caller server)
    {
        if ((await server.CallAsync(V3Transport.Grpc, Root, new AuthStatusRequest())).Response is not AuthStatusResponse status)
        {
            await server.RequireAsync(user: null, LogIn(Root));
            status = (AuthStatusResponse)await server.RequireAsync(Root, new AuthStatusRequest());
        }

        return $"auth {(status.Enabled ? "on" : "off")} at {status.AuthRevision}";
    }
}
