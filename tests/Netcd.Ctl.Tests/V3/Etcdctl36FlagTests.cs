using System.Text.Json.Nodes;
using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Ctl.Tests.V3;

/// <summary>Tests the flags and commands that etcdctl and etcdutl added in 3.6 and 3.7, and that work in any cluster.</summary>
[Trait("Tier", "Integration")]
public sealed class Etcdctl36FlagTests(V3CtlServer server) : IClassFixture<V3CtlServer>
{
    [Fact]
    public async Task A_range_is_filtered_by_revisions()
    {
        var (a, b, again) = (await PutAsync("f/a"), await PutAsync("f/b"), await PutAsync("f/a"));

        Assert.Equal("f/b\n\n", await KeysAsync($"--min-create-rev {b}"));
        Assert.Equal("f/a\n\n", await KeysAsync($"--max-create-rev {a}"));
        Assert.Equal("f/a\n\n", await KeysAsync($"--min-mod-rev {again}"));
        Assert.Equal("f/b\n\n", await KeysAsync($"--max-mod-rev {b}"));
        Assert.Equal(
            new(4, "", "Error: getMinModRev(=3) > getMaxModRev(=2)\n"),
            await server.RunAsync("netcdctl get f --min-mod-rev 3 --max-mod-rev 2"));

        async Task<string> KeysAsync(string filter) => (await server.RunAsync($"netcdctl get f/ --prefix --keys-only {filter}")).Output;
    }

    [Theory]
    [InlineData("s/ --prefix")]
    [InlineData("s/ --prefix --limit 15 --write-out json")]
    [InlineData("s/ --prefix --count-only --write-out fields")]
    [InlineData("s/ --prefix --keys-only --order ASCEND --consistency s")]
    [InlineData("s/none --write-out json")]
    [InlineData("s/1 --rev 99999")]
    public async Task A_stream_prints_what_a_range_does(string arguments)
    {
        var value = ByteString.CopyFrom(new byte[100_000]); // Several chunks.
        await Task.WhenAll(Enumerable.Range(0, 30).Select(
            number => server.Client.Keys.PutAsync(new() { Key = Bytes($"s/{number}"), Value = value })));

        Assert.Equal(
            await server.RunAsync($"ETCDCTL_API=3 netcdctl get {arguments}"), await server.RunAsync($"netcdctl get --stream {arguments}"));
    }

    [Fact]
    public async Task A_stream_cannot_sort() => Assert.Equal(
        new(1, "", "Error: rpc error: code = Unimplemented desc = RangeStream does not support custom sort orders\n"),
        await server.RunAsync("netcdctl get --stream s/ --prefix --sort-by MODIFY"));

    [Fact]
    public async Task A_token_replaces_the_login_and_is_never_shown()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory.Child("key"), new string('k', 32));
        await File.WriteAllTextAsync(directory.Child("password"), "p");
        using var secured = await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(V3CtlServer).Assembly), new ServerOptions
        {
            DataDir = directory.Child("data"),
            Extra =
            [
                "--bcrypt-cost=4", $"--root-password-file={directory.Child("password")}",
                $"--auth-token=jwt,sign-method=HS256,priv-key={directory.Child("key")}",
            ],
        });
        var login = await secured.SendAsync(RawRequest.WithForm("POST", "/v3/auth/authenticate", """{"name":"root","password":"p"}"""));
        var token = $"{JsonNode.Parse(login.Body)!["token"]}";

        var debug = await RunAsync(token, "--debug", "put", "k", "v");

        Assert.Equal("OK\n", debug.Output);
        Assert.Contains("ETCDCTL_AUTH_JWT_TOKEN=***\n", debug.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain(token, debug.Errors, StringComparison.Ordinal);
        Assert.Equal("k\nv\n", (await RunAsync(variable: null, "--auth-jwt-token", token, "--user", "nobody", "get", "k")).Output);
        Assert.Equal(0, (await RunAsync(token, "snapshot", "save", directory.Child("db"))).ExitCode);
        Assert.Equal(new(1, "", "Error: etcdserver: invalid auth token\n"), await RunAsync("a.b.c", "--user=root:p", "get", "k"));
        Assert.Equal(new(128, "", "Error: --auth-jwt-token is not printable ASCII\n"), await RunAsync($"{token}\n", "get", "k"));
        Assert.StartsWith("Error: conflicting environment", (await RunAsync(token, "--auth-jwt-token", token, "get", "k")).Errors);

        const string NoToken = "netcdctl's own commands take no token. Give --user, or a client certificate.\n";
        Assert.Equal(new(1, "", $"--auth-jwt-token: {NoToken}"), await RunAsync(variable: null, "export", "k", "--auth-jwt-token", token));
        Assert.Equal(new(1, "", $"--auth-jwt-token: {NoToken}"), await RunAsync(variable: null, $"--auth-jwt-token={token}", "doctor"));
        Assert.StartsWith($"Note: ETCDCTL_AUTH_JWT_TOKEN is ignored: {NoToken}", (await RunAsync(token, "export", "--api=3", "k")).Errors);
        Assert.StartsWith("Note: Skipping 1 key", (await RunAsync(token, "--user=root:p", "export", "--api=3", "k")).Errors);

        Task<CtlResult> RunAsync(string? variable, params string[] arguments) => Netcdctl.RunAsync(
            "etcdctl", ["--endpoints", secured.Options.ClientUrl, .. Netcdctl.TimeoutFlags, .. arguments], input: "",
            variable is null ? new Dictionary<string, string>() : new() { ["ETCDCTL_API"] = "3", ["ETCDCTL_AUTH_JWT_TOKEN"] = variable });
    }

    [Fact]
    public async Task Requests_and_responses_have_the_limits_of_the_flags()
    {
        var value = new string('x', 200);

        var refused = await server.RunAsync($"netcdctl --max-request-bytes 100 put big {value}");
        await server.RunAsync($"netcdctl --max-request-bytes 300 put big {value}");
        var tooLarge = await server.RunAsync("netcdctl --max-recv-bytes 100 get big");

        Assert.EndsWith("ResourceExhausted desc = trying to send message larger than max (208 vs. 100)\n", refused.Errors);
        Assert.Contains("grpc: received message larger than max (", tooLarge.Errors, StringComparison.Ordinal);
        Assert.Equal($"big\n{value}\n", (await server.RunAsync("netcdctl --max-recv-bytes 300 get big")).Output);
    }

    [Fact]
    public async Task A_mirror_from_a_revision_copies_nothing_older_and_limits_its_transactions()
    {
        var start = await PutAsync("from/old") + 1;
        await server.RunAsync("netcdctl txn", "\nput from/a x\nput from/b x\nput from/c x\n\n\n");

        using var mirror = server.Start($"make-mirror --prefix from/ --dest-prefix to/ --rev {start} --max-txn-ops 2 {server.Url}");

        var mirrored = new RangeRequest { Key = Bytes("to/"), RangeEnd = Bytes("to0") };
        var keys = await Poll.UntilAsync(
            "all keys are mirrored",
            async () => (await server.Client.Keys.RangeAsync(mirrored)).Kvs is { Count: >= 3 } all ? all : null,
            () => mirror.Errors);
        Assert.Equal(["to/a", "to/b", "to/c"], keys.Select(key => key.Key.ToStringUtf8()));
        Assert.Equal([0, 0, 1], keys.Select(key => key.ModRevision - keys[0].ModRevision));
    }

    [Fact]
    public async Task A_snapshot_does_not_replace_a_pipe()
    {
        using var directory = new TemporaryDirectory();
        var pipe = directory.Child("pipe");
        await NetcdctlProcess.ShellAsync($"mkfifo {pipe}");

        var refused = await server.RunAsync($"netcdctl snapshot save {pipe}");

        Assert.Contains("name a regular file", refused.Errors, StringComparison.Ordinal);
        Assert.Equal(0, (await NetcdctlProcess.ShellAsync($"test -p {pipe}")).Status);
    }

    [Fact]
    public async Task A_file_has_the_hash_of_its_member()
    {
        using var directory = new TemporaryDirectory();
        var (file, revision) = (directory.Child("db"), await PutAsync("h"));
        await PutAsync("h");
        await server.RunAsync($"netcdctl snapshot save {file}");
        var hash = await server.Client.Maintenance.HashKVAsync(new() { Revision = revision });

        Assert.Equal(
            new(0, $"{hash.Hash}, {revision}, -1\n", ""), await Netcdctl.RunAsync("etcdutl", ["hashkv", file, $"--rev={revision}"], ""));
        Assert.Equal(
            new(1, "", "Error: mvcc: required revision is a future revision\n"),
            await Netcdctl.RunAsync("etcdutl", ["hashkv", file, "--rev=99999"], input: ""));
    }

    [Fact]
    public async Task Members_are_listed_with_either_consistency()
    {
        Assert.Matches(", started, n1, ", (await server.RunAsync("netcdctl member list --consistency s")).Output);
        Assert.Equal(4, (await server.RunAsync("netcdctl member list --consistency x")).ExitCode);
    }

    [Theory]
    [InlineData("netcdctl", true)]
    [InlineData("etcdctl", false)]
    public async Task Only_the_help_of_netcdctl_lists_them(string name, bool isListed)
    {
        var help = (await server.RunAsync($"ETCDCTL_API=3 {name} help all")).Output;

        Assert.Equal(isListed, help.Contains("downgrade enable", StringComparison.Ordinal));
        Assert.Equal(isListed, help.Contains("--max-recv-bytes", StringComparison.Ordinal));
    }

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private async Task<long> PutAsync(string key) => (await server.Client.Keys.PutAsync(new() { Key = Bytes(key) })).Header.Revision;
}
