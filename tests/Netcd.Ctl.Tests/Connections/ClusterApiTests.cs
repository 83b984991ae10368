using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Connections;

/// <summary>Tests the commands that name no API, and so take the one that the cluster uses.</summary>
[Trait("Tier", "Integration")]
public sealed class ClusterApiTests : IDisposable
{
    private readonly CertificateFolder _files = new();
    private ServerProcess? _server;

    public void Dispose()
    {
        _server?.Dispose();
        _files.Dispose();
    }

    [Theory]
    [InlineData("netcd", "true")]
    [InlineData("netcd", "false")]
    [InlineData("etcd", "true")]
    [InlineData("etcd", "false")]
    public async Task Every_command_works_on_the_keys_of_put_and_authentication_protects_them(string program, string servesV2)
    {
        await StartAsync(program, $"--enable-v2={servesV2}");
        Assert.Equal("", await SucceedAsync("get /app/colour"));
        await SucceedAsync("put /app/colour blue");

        Assert.Equal("/app/colour\nblue\n", await SucceedAsync("get /app/colour"));
        Assert.Contains("\"colour\": \"blue\"", await SucceedAsync("export /app"), StringComparison.Ordinal);
        await SucceedAsync("user add root:p", "user add ann:p", "role add app", "role grant-permission app read /app/ --prefix");
        await SucceedAsync("user grant-role ann app", "auth enable");

        Assert.NotEqual(0, (await RunAsync("get /app/colour")).ExitCode);
        Assert.Equal("/app/colour\nblue\n", await SucceedAsync("--username ann:p get /app/colour"));
        Assert.Contains("\"colour\": \"blue\"", await SucceedAsync("--username ann:p export /app"), StringComparison.Ordinal);
        Assert.Contains(", started, ", await SucceedAsync("--username root:p member list"), StringComparison.Ordinal);
        await SucceedAsync("endpoint health");
    }

    [Theory]
    [InlineData("netcd")]
    [InlineData("etcd")]
    public async Task Every_command_works_on_the_keys_of_set_also_for_a_user_who_may_read_only_some(string program)
    {
        await StartAsync(program, "--enable-v2=true");
        await SucceedAsync("set /app/colour blue");

        Assert.Equal("blue\n", await SucceedAsync("get /app/colour"));
        Assert.Equal(4, (await RunAsync("get /app/size")).ExitCode);
        await SucceedAsync("user add root:p", "user add ann:p", "role add app", "role grant app --path /app/* --read");
        await SucceedAsync("user grant ann --roles app", "auth enable", "--username root:p role revoke guest --path /* --readwrite");

        Assert.Equal("blue\n", await SucceedAsync("--username ann:p get /app/colour"));
        Assert.Contains(" peerURLs=", await SucceedAsync("member list"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Users_count_as_keys_do_and_only_a_command_on_either_needs_the_variable()
    {
        await StartAsync("netcd");
        await SucceedAsync("user add two:p --api 2");
        Assert.Equal("two\n", await SucceedAsync("user list"));

        await SucceedAsync("user add three:p --api 3");

        Assert.Contains("Set ETCDCTL_API to 2 or 3", (await RunAsync("user list")).Errors, StringComparison.Ordinal);
        await SucceedAsync("member list", "endpoint health");
    }

    [Fact]
    public async Task Without_a_login_the_members_and_their_health_come_from_v2_and_alarm_no_guard()
    {
        await StartAsync("netcd");
        await SucceedAsync("user add root:p --api 3", "auth enable --api 3");

        Assert.Contains(" peerURLs=", await SucceedAsync("endpoint health", "member list"), StringComparison.Ordinal);
        await SucceedAsync("put key value --user root:p");
        Assert.Equal(1, (await RunAsync("get /_key")).ExitCode);
        Assert.Equal(1, (await RunAsync("ls")).ExitCode);

        await _server!.StopAsync();
        Assert.DoesNotContain("auth_bypass", _server.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_without_v3_gets_v2_although_it_is_empty()
    {
        await StartAsync("netcd", "--enable-v3=false");

        Assert.Equal(4, (await RunAsync("get /none")).ExitCode);
        Assert.Contains(" peerURLs=", await SucceedAsync("member list"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_on_keys_does_not_guess_while_no_member_responds()
    {
        var result = await Netcdctl.RunAtAsync($"http://127.0.0.1:{FreePorts.Take()}", "watch", "/k");

        Assert.Equal(1, result.ExitCode);
    }

    [Fact]
    public async Task With_a_CA_every_command_uses_TLS_for_an_endpoint_without_a_scheme_also_if_the_CA_is_a_pipe()
    {
        var port = FreePorts.Take();
        _server = await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(ClusterApiTests).Assembly), new ServerOptions
        {
            DataDir = _files.Child("data"),
            SecureClientPort = port,
            Extra = ["--cert-file", _files.Good.CertFile, "--key-file", _files.Good.KeyFile],
        });
        string[] lines =
        [
            "put /app/k v", "get /app/k", "export /app", "du /app", "undo /app/ --revision 2", "--no-sync ls",
            $"copy /app --once --to 127.0.0.1:{port} --to-key /twin",
        ];

        var run = await NetcdctlProcess.ShellAsync("set -e; " + string.Join("; ", lines.Select(line =>
            $"netcdctl {string.Join(' ', Netcdctl.TimeoutFlags)} --endpoints 127.0.0.1:{port} "
                + $"--cacert <(cat {_files.Authority.File}) {line}")));

        Assert.True(run.Status == 0, run.Errors);
    }

    [Fact]
    public async Task With_a_CA_a_plain_port_needs_its_scheme_and_the_error_says_so()
    {
        await StartAsync("netcd");
        var url = _server!.Options.ClientUrl;
        string[] command = ["--cacert", _files.Authority.File, "ls"];

        var refused = await Netcdctl.RunAtAsync(new Uri(url).Authority, command);

        Assert.Contains("for a port without TLS, write http://", refused.Errors, StringComparison.Ordinal);
        Assert.Equal(0, (await Netcdctl.RunAtAsync(url, command)).ExitCode);
    }

    private async Task StartAsync(string program, params string[] flags) => _server = await ServerProcess.StartAsync(
        program == "etcd" ? ServerProgram.Etcd : ServerProgram.Netcd(typeof(ClusterApiTests).Assembly),
        new ServerOptions { DataDir = _files.Child("data"), Extra = ["--bcrypt-cost=4", .. flags] });

    private Task<CtlResult> RunAsync(string line) => Netcdctl.RunAtAsync(_server!.Options.ClientUrl, line.Split(' '));

    /// <summary>Returns the output of the last line.</summary>
    private async Task<string> SucceedAsync(params string[] lines)
    {
        var output = "";
        foreach (var line in lines)
        {
            var result = await RunAsync(line);
            Assert.True(result.ExitCode == 0, $"{line}: {result}");
            output = result.Output;
        }

        return output;
    }
}
