using System.Text;
using Grpc.Core;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Ctl.Tests.V3;

/// <summary>Tests which API a command line goes to, and what the two command tables share.</summary>
[Trait("Tier", "Integration")]
public sealed class ApiSelectionTests(V3CtlServer server) : IClassFixture<V3CtlServer>
{
    private const string Both =
        "Error:  the cluster has keys or users in both APIs, so it is unclear which are meant. Set ETCDCTL_API to 2 or 3, or give --api.\n";

    [Theory]
    [InlineData("netcdctl get /k", Both)]
    [InlineData("etcdctl get /k", "/k\nthree\n")]
    [InlineData("netcdctl watch /k", Both)]
    [InlineData("netcdctl auth enable", Both)]
    [InlineData("netcdctl user list", Both)]
    [InlineData("netcdctl role list", Both)]
    [InlineData("netcdctl export /", Both)]
    [InlineData("netcdctl import - /k", Both)]
    [InlineData("netcdctl edit /k", Both)]
    [InlineData("netcdctl copy /k", Both)]
    [InlineData("netcdctl bench", Both)]
    [InlineData("netcdctl undo /k --revision 2 --backup-url none", "Error:  there is no backup at none.\n")] // The backup decides.
    [InlineData("netcdctl archive changes /k --backup-url none", "Error:  there is no backup at none.\n")]
    [InlineData("netcdctl --password-file --hex get /k", Both)] // A value is no flag.
    [InlineData("ETCDCTL_API=2 netcdctl get /k --user a:b -w simple", "two\n")]
    [InlineData("netcdctl get /k -- --prefix", Both)]
    [InlineData("netcdctl --cacert= get /k", Both)] // netcdctl's v2 commands have this flag; those of etcdctl do not.
    [InlineData("etcdctl --cacert= get /k", "Error: empty string is passed to --cacert option\n")]
    [InlineData("ETCDCTL_API=2 netcdctl get /k", "two\n")]
    [InlineData("ETCDCTL_API=2 etcdctl get /k", "two\n")]
    [InlineData("ETCDCTL_API=3 etcdctl get /k", "/k\nthree\n")]
    [InlineData("ETCDCTL_API=3 netcdctl -o simple get /k", "/k\nthree\n")]
    [InlineData("ETCDCTL_API=3 netcdctl --api 2 get /k", "two\n")]
    [InlineData("ETCDCTL_API=2 netcdctl get /k --api=v3", "/k\nthree\n")]
    [InlineData("ETCDCTL_API=3 netcdctl --api 2 export /k", "{\n  \"\": {\n    \"api\": \"v2\",\n    \"value\": \"two\"\n  }\n}\n")]
    [InlineData("netcdctl del --api 3 /none", "0\n")]
    [InlineData("netcdctl del --api 2 /none", "Error:  only the v3 API can run this command line, so leave out --api 2\n")]
    [InlineData("netcdctl get --api 4 /k", "Error:  --api is 2 or 3, not 4\n")]
    [InlineData("etcdctl get /k --quorum", "two\n")]
    [InlineData("ETCDCTL_API=3 netcdctl get --quorum /k", "two\n")]
    [InlineData("ETCDCTL_API=3 etcdctl --no-sync get /k", "two\n")]
    [InlineData("ETCDCTL_API=3 netcdctl role remove r", "auth: Role r doesn't exist.\n")]
    [InlineData("ETCDCTL_API=2 netcdctl get /k --prefix", "/k\nthree\n")]
    [InlineData("netcdctl get /k --prefix", "/k\nthree\n")]
    [InlineData("netcdctl -wsimple get /k", "/k\nthree\n")]
    [InlineData("netcdctl --user a:b get /k", "/k\nthree\n")]
    [InlineData("ETCDCTL_CERT=none etcdctl get /k", "Error: KeyFile and CertFile must both be present[key: , cert: none]\n")]
    [InlineData("ETCDCTL_API=2 etcdctl del /none", "0\n")]
    [InlineData("ETCDCTL_API=2 etcdctl auth status", "Authentication Status: false\nAuthRevision: 1\n")]
    [InlineData("etcdctl compact x", "Error: strconv.ParseInt: parsing \"x\": invalid syntax\n")]
    [InlineData("etcdctl ge /k", "No help topic for 'ge'\n")]
    [InlineData("ETCDCTL_API=3 etcdctl ls /k", "/k\n")]
    [InlineData("ETCDCTL_API=4 etcdctl get /k", "unsupported API version: 4\n")]
    [InlineData("netcdctl snapshot safe x",
        "Error: netcdctl snapshot has no command \"safe\". Did you mean \"save\"?\n")]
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
    public async Task A_global_flag_of_v3_does_not_overrule_the_variable()
    {
        var result = await server.RunAsync("ETCDCTL_API=2 etcdctl --user root:p auth enable");

        Assert.Equal((1, "flag provided but not defined: -user\n"), (result.ExitCode, result.Errors));
    }

    [Theory]
    [InlineData("netcdctl", "help get", "For that of v2, run: netcdctl help get --api 2")]
    [InlineData("netcdctl", "help get --api 2", "For that of v3, run: netcdctl help get --api 3")]
    [InlineData("netcdctl", "member list --help", "For that of v2, run: netcdctl help member --api 2")]
    [InlineData("netcdctl", "help set", "")]
    [InlineData("etcdctl", "help get", "")]
    public async Task The_help_of_a_command_that_both_APIs_have_points_to_the_other(string name, string line, string pointer)
    {
        var help = await Netcdctl.RunAsync(name, line.Split(' '), input: "");

        Assert.Equal(pointer, help.Output.Split("Both APIs have this command. ").ElementAtOrDefault(1)?.TrimEnd() ?? "");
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
}
