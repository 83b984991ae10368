using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Grpc.Core;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Ctl.Tests.V3;

/// <summary>Tests which API a command line goes to, and what the two command tables share.</summary>
[Trait("Tier", "Integration")]
public sealed class ApiSelectionTests(V3CtlServer server) : IClassFixture<V3CtlServer>
{
    private const string Hide = ". Set ETCDCTL_API=2 to hide this.\n";
    private const string V2Despite = "Note: This command uses the v2 API despite ETCDCTL_API=3, because only v2 has ";
    private const string V2ByDefault =
        "Note: This command uses the v2 API. Set ETCDCTL_API=3 for v3, whose keys and users are separate, or ETCDCTL_API=2 to hide this.\n";

    private const string V3HasKey =
        "Note: This command uses the v2 API, and v3 has the key \"/k\". Set ETCDCTL_API=3 for v3, or ETCDCTL_API=2 to hide this.\n";

    [Theory]
    [InlineData("netcdctl get /k", "two\n" + V3HasKey)]
    [InlineData("etcdctl get /k", "two\n" + V2ByDefault)]
    [InlineData("etcdctl get /k --quorum", "two\n")]
    [InlineData("ETCDCTL_API=2 netcdctl get /k", "two\n")]
    [InlineData("ETCDCTL_API=3 netcdctl get --quorum /k", "two\n" + V2Despite + "--quorum" + Hide)]
    [InlineData("ETCDCTL_API=3 etcdctl --no-sync get /k", "two\n" + V2Despite + "--no-sync" + Hide)]
    [InlineData("ETCDCTL_API=3 netcdctl role remove r", V2Despite + "role remove" + Hide + "auth: Role r doesn't exist.\n")]
    [InlineData("ETCDCTL_API=3 netcdctl -o simple get /k", "/k\nthree\n")]
    [InlineData("ETCDCTL_CERT=none etcdctl get /k", "Error: KeyFile and CertFile must both be present[key: , cert: none]\n")]
    [InlineData("ETCDCTL_CERT=none netcdctl get /k", "KeyFile and CertFile must both be present[key: , cert: none]\n")]
    [InlineData("ETCDCTL_API=2 etcdctl get /k", "two\n")]
    [InlineData("ETCDCTL_API=3 etcdctl get /k", "/k\nthree\n")]
    [InlineData("ETCDCTL_API=3 netcdctl get /k", "/k\nthree\n")]
    [InlineData("netcdctl get /k --prefix", "/k\nthree\n")]
    [InlineData("netcdctl -wsimple get /k", "/k\nthree\n")]
    [InlineData("netcdctl --user a:b get /k", "/k\nthree\n")]
    [InlineData("netcdctl --password-file --hex get /k", "two\n" + V3HasKey)] // A value is no flag.
    [InlineData("netcdctl get /k -- --prefix", "two\n" + V3HasKey)]
    [InlineData("netcdctl --cacert= get /k", "two\n" + V3HasKey)] // netcdctl's v2 commands have this flag; those of etcdctl do not.
    [InlineData("etcdctl --cacert= get /k", "Error: empty string is passed to --cacert option\n")]
    [InlineData("ETCDCTL_API=2 etcdctl del /none", "0\n")]
    [InlineData("ETCDCTL_API=2 etcdctl auth status", "Authentication Status: false\nAuthRevision: 1\n")]
    [InlineData("etcdctl compact x", "Error: strconv.ParseInt: parsing \"x\": invalid syntax\n")]
    [InlineData("etcdctl ge /k", "No help topic for 'ge'\n")]
    [InlineData("ETCDCTL_API=3 etcdctl ls /k", "/k\n")]
    [InlineData("ETCDCTL_API=4 etcdctl get /k", "unsupported API version: 4\n")]
    [InlineData("netcdctl snapshot safe x",
        "Error: unknown command \"safe\" for \"netcdctl snapshot\"; netcdctl snapshot --help lists the commands\n")]
    public async Task The_command_the_variable_and_the_flags_choose_the_API(string line, string expected)
    {
        await server.RunAsync("netcdctl set /k two");
        await server.RunAsync("netcdctl put /k three");

        var result = await server.RunAsync(line);

        Assert.Equal(expected, result.Output + result.Errors);
    }

    [Fact]
    public async Task A_v3_flag_of_the_parent_command_chooses_v3()
    {
        var result = await server.RunAsync("etcdctl endpoint health --cluster");

        Assert.Equal(0, result.ExitCode);
        Assert.Contains("is healthy", result.Output + result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_v2_get_that_misses_says_whether_v3_has_the_key()
    {
        await server.RunAsync("netcdctl put only3 x");

        var (found, missing) = (await server.RunAsync("netcdctl get only3"), await server.RunAsync("netcdctl get nowhere"));

        Assert.Equal((4, "", 4), (found.ExitCode, found.Output, missing.ExitCode));
        Assert.Matches("^Error:  100: Key not found .*\nThe v3 API has the key \"only3\". Set ETCDCTL_API=3 to read it.\n$", found.Errors);
        Assert.Matches("^Error:  100: Key not found .*\n$", missing.Errors);
    }

    [Theory]
    [InlineData("get /only2/k", "", "the key \"/only2/k\"")]
    [InlineData("get /only2/ --prefix", "", "keys at \"/only2/\"")]
    [InlineData("del /only2/k", "0\n", "the key \"/only2/k\"")]
    public async Task A_v3_command_that_misses_says_that_v2_has_the_key(string line, string output, string found)
    {
        await server.RunAsync("netcdctl set /only2/k x");

        var result = await server.RunAsync($"ETCDCTL_API=3 netcdctl {line}");

        Assert.Equal((0, output), (result.ExitCode, result.Output));
        Assert.Contains($"only v2 has {found}. For v2, set ETCDCTL_API=2", result.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "get /guess/two", "2\n")]
    [InlineData("", "get /guess/both", "/guess/both\n3\n")]
    [InlineData("", "get /guess/none", "")]
    [InlineData("", "get /guess/two --prefix", "")]
    [InlineData("", "del /guess/two", "0\n")]
    [InlineData("ETCDCTL_API=3 ", "get /guess/two", "")]
    public async Task A_certificate_variable_leaves_a_key_to_v2_if_only_v2_has_it(string variable, string line, string output)
    {
        using var directory = new TemporaryDirectory();
        await server.RunAsync("netcdctl set /guess/two 2");
        await server.RunAsync("netcdctl set /guess/both 2");
        await server.RunAsync("netcdctl put /guess/both 3");

        var result = await server.RunAsync($"{variable}ETCDCTL_CACERT={WriteCa(directory)} etcdctl {line}");

        Assert.Equal((0, output), (result.ExitCode, result.Output));
        Assert.Equal(output == "2\n", result.Errors.Contains("uses the v2 API, because v3 lacks the key", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("netcd")]
    [InlineData("etcd")]
    public async Task A_key_that_v3_has_deleted_is_not_printed_from_v2(string program)
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Child("data"), Extra = ["--enable-v2=true"] };
        using var member = await ServerProcess.StartAsync(
            program == "etcd" ? ServerProgram.Etcd : ServerProgram.Netcd(typeof(V3CtlServer).Assembly), options);
        var variables = new Dictionary<string, string> { ["ETCDCTL_CACERT"] = WriteCa(directory) };
        string[] lines =
        [
            "set /moved old", "set /stays old", "put /moved new", "del /moved", "set /app/db/host old", "migrate --once /app",
            "del /app/db/host",
        ];
        foreach (var line in lines)
        {
            Assert.Equal(0, (await RunAsync(line)).ExitCode);
        }

        Assert.Equal((0, "", false), await RunAsync("get /moved"));
        Assert.Equal((0, "old\n", false), await RunAsync("get /stays"));

        // Now only the state key of the migration shows what v3 has had.
        await RunAsync("compaction 4");
        Assert.Equal((0, "", false), await RunAsync("get /app/db/host"));
        Assert.Equal((0, "old\n", true), await RunAsync("get /stays"));

        async Task<(int ExitCode, string Output, bool IsDoubted)> RunAsync(string line)
        {
            var result = await Netcdctl.RunAsync(
                "etcdctl", ["--endpoints", options.ClientUrl, .. Netcdctl.TimeoutFlags, .. line.Split(' ')], input: "", variables);
            return (result.ExitCode, result.Output, result.Errors.Contains("may have deleted it", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task A_certificate_variable_leaves_an_empty_directory_to_v2()
    {
        using var directory = new TemporaryDirectory();
        await server.RunAsync("netcdctl mkdir /guess-empty");

        var result = await server.RunAsync($"ETCDCTL_CACERT={WriteCa(directory)} etcdctl get /guess-empty");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("is a directory", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_certificate_variable_leaves_a_watch_to_v2_if_the_key_is_created_there()
    {
        using var directory = new TemporaryDirectory();
        using var own = new V3CtlServer();
        using var http = new HttpClient();
        await own.InitializeAsync();
        var watching = own.RunAsync($"ETCDCTL_CACERT={WriteCa(directory)} etcdctl watch /later");
        await Poll.UntilAsync(
            "a v2 watcher",
            async () => await http.GetStringAsync(new Uri($"{own.Url}/v2/stats/store")) is var statistics
                && statistics.Contains("\"watchers\":1", StringComparison.Ordinal) ? statistics : null,
            () => "");

        await own.RunAsync("netcdctl set /later ready");

        var result = await watching.WaitAsync(Poll.Deadline);
        Assert.Equal((0, "ready\n"), (result.ExitCode, result.Output));
    }

    [Fact]
    public async Task A_certificate_variable_leaves_a_command_to_v2_if_v3_is_not_served()
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Child("data"), Extra = ["--enable-v3=false"] };
        using var member = await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(V3CtlServer).Assembly), options);
        var variables = new Dictionary<string, string> { ["ETCDCTL_CACERT"] = WriteCa(directory) };
        await RunAsync("set", "/k", "v");

        var (found, missing, members) = (await RunAsync("get", "/k"), await RunAsync("get", "/none"), await RunAsync("member", "list"));

        Assert.Equal((0, "v\n", 4, 0), (found.ExitCode, found.Output, missing.ExitCode, members.ExitCode));
        Assert.Contains("because no endpoint serves v3", found.Errors, StringComparison.Ordinal);

        Task<CtlResult> RunAsync(params string[] words) =>
            Netcdctl.RunAsync("etcdctl", ["--endpoints", options.ClientUrl, .. Netcdctl.TimeoutFlags, .. words], input: "", variables);
    }

    [Theory]
    [InlineData("user")]
    [InlineData("role")]
    public async Task An_empty_v3_list_says_that_v2_has_users(string group)
    {
        await server.RunAsync($"netcdctl user add {group}:p");

        var result = await server.RunAsync($"ETCDCTL_API=3 netcdctl {group} list");

        Assert.Equal((0, ""), (result.ExitCode, result.Output));
        Assert.Contains("v2 has users", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_watch_says_that_the_other_API_has_the_key()
    {
        await server.RunAsync("netcdctl set /watched2 x");
        await server.RunAsync("netcdctl put /watched3 x");

        using var v2 = NetcdctlProcess.Start(["--endpoints", server.Url, "watch", "/watched3"]);
        using var v3 = server.Start("watch /watched2");

        await Poll.UntilAsync("v2's watch says so", () => v2.Errors.Contains("v3 has the key", StringComparison.Ordinal));
        await Poll.UntilAsync("v3's watch says so", () => v3.Errors.Contains("only v2 has the key", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Own_commands_run_with_the_variable_and_the_flags_of_v3()
    {
        var result = await server.RunAsync("ETCDCTL_API=3 netcdctl --user a --password b doctor -w json --dial-timeout 30s");

        Assert.StartsWith("{", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failover_is_silent_and_a_timeout_names_its_cause()
    {
        var down = $"http://127.0.0.1:{FreePorts.Take()}";
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        using var errors = new StringWriter();
        using var console = new Terminal(Stream.Null, TextWriter.Null, errors);
        var log = new V3FailureLog(new Invocation(new([]), new([]), console, new Dictionary<string, string>()) { Clock = clock });

        var result = await Netcdctl.RunAtAsync($"{down},{server.Url}", "put", "failover", "x");
        log.Add(new NetcdV3Exception(StatusCode.Unavailable, "Connection refused") { Endpoint = new Uri(down) });
        var before = errors.ToString();
        log.Add(new NetcdV3Exception(StatusCode.DeadlineExceeded, "no response"));

        Assert.Equal(("OK\n", "", ""), (result.Output, result.Errors, before));
        Assert.EndsWith($"\"error\":\"{down}: Connection refused\"}}\n", errors.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Debug_output_and_warnings_hold_no_password()
    {
        var result = await server.RunAsync("ETCDCTL_PASWORD=secret netcdctl --debug --user a:secret --password secret put debug x");

        Assert.Contains("ETCDCTL_PASWORD", result.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void The_passwords_of_v3_flags_are_hidden_from_process_listings()
    {
        const string Line = "etcdctl\0--user=a:one\0--password\0t:wo\0--dest-password=three\0--new-user-password\0four\0a:b\0";

        Assert.Equal(["one", "t:wo", "three", "four"], ProcessCommandLine.PasswordsIn(Encoding.UTF8.GetBytes(Line)).Select(at => Line[at]));
    }

    [Theory]
    [InlineData("etcdctl\0--auth-jwt-token\0a.b.c\0get\0k\0")]
    [InlineData("etcdctl\0get\0--auth-jwt-token=a.b.c\0k\0")]
    public void A_token_is_hidden_from_process_listings(string line) =>
        Assert.Equal(["a.b.c"], ProcessCommandLine.PasswordsIn(Encoding.UTF8.GetBytes(line)).Select(at => line[at]));

    private static string WriteCa(TemporaryDirectory directory)
    {
        using var key = ECDsa.Create();
        using var ca = new CertificateRequest("CN=ca", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        File.WriteAllText(directory.Child("ca.pem"), ca.ExportCertificatePem());
        return directory.Child("ca.pem");
    }
}
