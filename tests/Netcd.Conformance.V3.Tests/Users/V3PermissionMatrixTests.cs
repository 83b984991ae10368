using System.Net.WebSockets;
using System.Text.RegularExpressions;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;
using static Netcd.Conformance.V3.Tests.Users.AuthRequests;

namespace Netcd.Conformance.V3.Tests.Users;

/// <summary>Tries each method on each transport as each kind of caller.</summary>
public sealed partial class V3PermissionMatrixTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Each_method_allows_exactly_its_callers_on_each_transport()
    {
        using var server = await StartAsync(V3Caller.Netcd);
        var cases = PermissionCases.All(server.PeerUrl);

        // The server publishes a counter for each row of its method table, called or not.
        var served = ServedMethod().Matches(await server.ReadMetricsAsync()).Select(static row => $"{row.Groups[2]}.{row.Groups[1]}");
        Assert.Equal(served.Order(), cases.Select(static each => each.Method.FullName).Distinct().Order());
        await RunAsync(server, cases, Enum.GetValues<V3Transport>());
    }

    [Fact]
    public async Task Etcd_has_the_same_rules_except_where_noted()
    {
        using var server = await StartAsync(ServerProgram.Etcd35);
        PermissionCase[] cases = [.. PermissionCases.All(server.PeerUrl).Where(static each => each.EtcdDiffers is null)];
        await RunAsync(server, cases, [V3Transport.Grpc], checksDenials: await ServerProgram.IsEtcd35StrictAsync());
    }

    [Fact]
    [Trait("Tier", "Release")]
    public async Task A_release_is_compared_with_an_etcd_that_has_all_permission_checks() => Assert.True(
        await ServerProgram.IsEtcd35StrictAsync(),
        "The tests compare no denials with this etcd. Put etcd, etcdctl and etcdutl 3.5.30 or a later 3.5 into artifacts/etcd-3.5.");

    [Fact]
    public async Task A_token_is_accepted_after_Bearer_and_in_each_part_of_a_WebSocket_handshake()
    {
        using var server = await StartAsync(V3Caller.Netcd);
        var watch = WatchOf("app/k");
        const string Invalid = "Unauthenticated etcdserver: invalid auth token";
        foreach (var (token, expected) in ((string, string?)[])
            [(server.Tokens["reader"], null), (server.Tokens["writer"], PermissionCases.Denied), ("abcdefghijklmnop.1", Invalid)])
        {
            server.Tokens["bearer"] = $"Bearer {token}";
            foreach (var transport in Enum.GetValues<V3Transport>())
            {
                Assert.Equal((transport, expected), (transport, (await server.CallAsync(transport, "bearer", watch)).Error));
            }

            foreach (var authenticate in (Action<ClientWebSocketOptions>[])
            [
                handshake => handshake.SetRequestHeader("Grpc-Metadata-Token", token),
                handshake => Array.ForEach(["Bearer", token], handshake.AddSubProtocol),
            ])
            {
                Assert.Equal(expected, (await server.SendOverWebSocketAsync(watch, ServerMethods.Of(watch), authenticate)).Error);
            }
        }
    }

    private async Task<V3Caller> StartAsync(ServerProgram program)
    {
        var server = await V3Caller.StartAsync(program, _directory.Child("data"));
        try
        {
            await server.RequireAllAsync(user: null, PermissionCases.Setup);
            await LogInEveryoneAsync(server);
            return server;
        }
        catch
        {
            server.Dispose();
            throw;
        }
    }

    private static Task LogInEveryoneAsync(V3Caller server) =>
        server.RequireAllAsync(user: null, [.. PermissionCases.Everyone.OfType<string>().Select(static user => LogIn(user))]);

    private static async Task RunAsync(V3Caller server, PermissionCase[] cases, V3Transport[] transports, bool checksDenials = true)
    {
        List<string> failures = [];
        foreach (var (each, transport, user) in
            from each in cases
            from transport in transports
            where transport == V3Transport.Grpc || each.Method.File != HealthReflection.Descriptor // Health has no JSON path.
            from user in PermissionCases.Everyone
            where checksDenials || each.Allowed.Contains(user)
            select (each, transport, user))
        {
            if (await FindFailureAsync(server, each, transport, user) is { } failure)
            {
                failures.Add($"{each.Method.Name} {each.Request} over {transport} as {user ?? "nobody"}: {failure}");
            }
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    private static async Task<string?> FindFailureAsync(V3Caller server, PermissionCase each, V3Transport transport, string? user)
    {
        foreach (var request in each.Before)
        {
            await server.CallAsync(V3Transport.Grpc, Root, request);
        }

        var isAllowed = each.Allowed.Contains(user);
        var before = isAllowed ? default : await ReadRevisionsAsync(server);
        var error = (await server.CallAsync(transport, user, each.Request, each.Method)).Error;
        if (each.Request is AuthDisableRequest && error is null)
        {
            await server.RequireAsync(user: null, new AuthEnableRequest());
            await LogInEveryoneAsync(server);
        }

        var expected = isAllowed ? each.Error : each.DenialOf(user, server.IsEtcd);
        return error != expected ? $"expected {expected ?? "success"}, got {error ?? "success"}"
            : !isAllowed && before != await ReadRevisionsAsync(server) ? "denied, but applied"
            : null;
    }

    private static async Task<(long Keys, ulong Auth)> ReadRevisionsAsync(V3Caller server)
    {
        var status = (AuthStatusResponse)await server.RequireAsync(Root, new AuthStatusRequest());
        return (status.Header.Revision, status.AuthRevision);
    }

    [GeneratedRegex("grpc_server_started_total\\{grpc_method=\"([^\"]+)\",grpc_service=\"([^\"]+)\"")]
    private static partial Regex ServedMethod();
}
