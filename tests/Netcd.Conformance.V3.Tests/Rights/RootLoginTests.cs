using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Rights;

/// <summary>Tests that the v2 root user is also root for the v3 API, however the password is presented.</summary>
public sealed class RootLoginTests : IDisposable
{
    private const string AuthFailed = "authentication failed, invalid user ID or password";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Only_root_can_compact_and_disarm_alarms_with_etcdctl()
    {
        using var server = await V3Server.StartNetcdAsync(
            _directory.Child("data"), snapshotCount: 100, "--quota-backend-bytes", "2000000", "--auto-disarm=false");
        await EnableAuthAsync(server);
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFrom(new byte[600_000]) };
        while (!(await server.CallAsync(put)).Contains("space exceeded", StringComparison.Ordinal))
        {
            // At most four puts fit.
        }

        Assert.Contains("permission denied", await RunAsync(server.ClientUrl, "alarm disarm"), StringComparison.Ordinal);
        Assert.Contains("permission denied", await RunAsync(server.ClientUrl, "--user alice:a alarm disarm"), StringComparison.Ordinal);
        Assert.Contains(AuthFailed, await RunAsync(server.ClientUrl, "--user root:a alarm disarm"), StringComparison.Ordinal);
        Assert.Contains(AuthFailed, await RunAsync(server.ClientUrl, "--user nobody:p alarm disarm"), StringComparison.Ordinal);

        Assert.Equal("0 compacted revision 3\n", await RunAsync(server.ClientUrl, "--user root:p compaction 3"));
        Assert.Matches("^0 memberID:[0-9]+ alarm:NOSPACE \n$", await RunAsync(server.ClientUrl, "--user root:p alarm disarm"));
        Assert.Equal("0 ", await RunAsync(server.ClientUrl, "alarm list"));
    }

    [Fact]
    public async Task Basic_credentials_and_tokens_are_accepted_over_gRPC_and_JSON()
    {
        using var server = await V3Server.StartNetcdAsync(_directory.Child("data"), snapshotCount: 100);
        await EnableAuthAsync(server);
        var token = await ReadTokenAsync(server, "p");
        foreach (var (credentials, expected) in ((string, string)[])
        [
            (Basic("root:p"), "200"), (token, "200"), (Basic("alice:a"), "403"), (Basic("root:a"), "400"), (Basic("nobody:p"), "400"),
            ("Basic !", "401"), ("nonsense", "401"), ($"{token[..^4]}AAAA", "401"),
        ])
        {
            var response = await server.PostAsync("/v3/maintenance/defragment", "{}", ("Authorization", credentials));
            Assert.Equal((credentials, expected), (credentials, response[..3]));
            foreach (var name in (string[])["authorization", "token"])
            {
                var grpcResult = await server.CallAsync(new DefragmentRequest(), (name, credentials));
                Assert.Equal((credentials, CodeOf(expected)), (credentials, grpcResult.Split(' ')[0]));
            }
        }

        Assert.Contains(
            "etcdserver: invalid auth token", await server.CallAsync(new HashRequest(), ("token", "nonsense")), StringComparison.Ordinal);
        Assert.Contains(
            $"etcdserver: {AuthFailed}", await server.PostAsync("/v3/auth/authenticate", """{"name":"root","password":"a"}"""),
            StringComparison.Ordinal);

        // Key requests need no credentials, and invalid ones are ignored.
        Assert.StartsWith(
            "200 ", await server.PostAsync("/v3/kv/range", """{"key":"YQ=="}""", ("Authorization", "nonsense")), StringComparison.Ordinal);

        Assert.Equal(
            200, await server.PutAsync("/v2/auth/users/root", """{"user":"root","password":"new"}""", ("Authorization", Basic("root:p"))));
        Assert.StartsWith(
            "401 ", await server.PostAsync("/v3/maintenance/defragment", "{}", ("Authorization", token)), StringComparison.Ordinal);
        token = await ReadTokenAsync(server, "new");
        Assert.StartsWith(
            "200 ", await server.PostAsync("/v3/maintenance/defragment", "{}", ("Authorization", token)), StringComparison.Ordinal);

        static string CodeOf(string status) => status switch
        {
            "200" => "{",
            "400" => "InvalidArgument",
            "401" => "Unauthenticated",
            _ => "PermissionDenied",
        };
    }

    /// <summary>etcdctl gets its token from the first member and then uses the members round-robin.</summary>
    [Fact]
    public async Task A_token_from_one_member_is_accepted_by_the_others()
    {
        using var cluster = new V3Cluster(electionMs: 3000);
        await cluster.StartAsync();
        var members = cluster.Members;
        await EnableAuthAsync(members[0]);
        var all = string.Join(',', members.Select(static member => member.ClientUrl));
        for (var revision = 2; revision < 8; revision++)
        {
            await members[0].CallAsync(new PutRequest { Key = ByteString.CopyFromUtf8("k") });
            Assert.Equal($"0 compacted revision {revision}\n", await RunAsync(all, $"--user root:p compaction {revision}"));
        }

        var token = await ReadTokenAsync(members[0], "p");
        foreach (var member in members)
        {
            Assert.StartsWith(
                "200 ", await member.PostAsync("/v3/maintenance/defragment", "{}", ("Authorization", token)), StringComparison.Ordinal);
        }
    }

    private static async Task EnableAuthAsync(V3Server server)
    {
        Assert.Equal(201, await server.PutAsync("/v2/auth/users/root", """{"user":"root","password":"p"}"""));
        Assert.Equal(200, await server.PutAsync("/v2/auth/users/alice", """{"user":"alice","password":"a","roles":["guest"]}"""));
        Assert.Equal(200, await server.PutAsync("/v2/auth/enable", ""));
    }

    private static async Task<string> ReadTokenAsync(V3Server server, string password)
    {
        var response = await server.PostAsync("/v3/auth/authenticate", $$"""{"name":"root","password":"{{password}}"}""");
        using var json = JsonDocument.Parse(
            response[response.IndexOf('{', StringComparison.Ordinal)..].Replace(":*", ":0", StringComparison.Ordinal));
        return json.RootElement.GetProperty("token").GetString()!; // Every response has a token.
    }

    private static string Basic(string credentials) => $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(credentials))}";

    /// <summary>Runs etcdctl and returns its exit code and output, without log lines.</summary>
    private static async Task<string> RunAsync(string endpoints, string command)
    {
        var run = await EtcdctlV3.TryRunAsync(endpoints, command.Split(' '));
        var lines = $"{run.Output}{run.Errors}".Split('\n').Where(static line => !line.StartsWith("{\"level\"", StringComparison.Ordinal));
        return $"{run.Status} {string.Join('\n', lines)}";
    }
}
