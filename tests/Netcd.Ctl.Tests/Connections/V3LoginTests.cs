using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Connections;

/// <summary>Tests what netcdctl says at a member that has only v3 users, and a port that requires a certificate of no user.</summary>
public sealed class V3LoginTests(V3LoginTests.Member member) : IClassFixture<V3LoginTests.Member>
{
    [Fact]
    public async Task The_users_of_v3_choose_it_for_the_flags_of_v2() =>
        Assert.StartsWith("alice\n", (await member.RunAsync("--username root:p user list")).Output, StringComparison.Ordinal);

    [Theory]
    [InlineData("", "Error: a login is required, but the password in the file {0} is empty\n")]
    [InlineData("p \n", "invalid user ID or password (the password in the file {0} ends with a blank)\n")]
    public async Task A_refusal_says_what_is_odd_about_the_password_file(string text, string expected)
    {
        var file = await member.WriteAsync($"odd{text.Length}", text);

        var result = await member.RunAsync($"--user root --password-file {file} get k");

        Assert.EndsWith(expected.Replace("{0}", file, StringComparison.Ordinal), result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_v3_password_comes_from_a_file()
    {
        var (first, second) = (await member.WriteAsync("first", "one\n"), await member.WriteAsync("second", "two\r\n"));
        var empty = await member.WriteAsync("empty", "");

        Assert.Equal("User bob created\n", (await member.RunAsync($"--user root:p user add bob --new-password-file {first}")).Output);
        Assert.Equal(0, (await member.RunAsync("--user bob:one user get bob")).ExitCode);
        Assert.Equal(0, (await member.RunAsync($"--user root:p user passwd bob --new-password-file {second}")).ExitCode);
        Assert.Equal(128, (await member.RunAsync($"--user root:p user passwd bob --new-password-file {empty}")).ExitCode);
        Assert.Equal(0, (await member.RunAsync("--user bob:two user get bob")).ExitCode);
    }

    [Fact]
    public async Task Doctor_uses_and_checks_the_password_beside_a_certificate()
    {
        var right = await member.RunSecureAsync($"{member.CertificateFlags} --username root:p doctor");
        var wrong = await member.RunSecureAsync($"{member.CertificateFlags} --username root:wrong doctor");

        Assert.Equal((0, 5), (right.ExitCode, wrong.ExitCode));
        Assert.DoesNotContain("not fully checked", right.Output, StringComparison.Ordinal);
        Assert.Contains("v3 refuses user root", wrong.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_v2_command_names_a_missing_certificate()
    {
        var result = await member.RunSecureAsync("get k --api 2");

        Assert.Matches("wants a client certificate.*--cert and --key", result.Errors);
        Assert.DoesNotContain("require TLS", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_v3_command_names_a_missing_certificate_while_it_retries()
    {
        using var process = member.StartSecure("--command-timeout 1h get k --prefix");

        await Poll.UntilLoggedAsync("--cert and --key", () => process.Errors);

        Assert.Matches("wants a client certificate.*--cert and --key", process.Errors);
        Assert.DoesNotContain("require TLS", process.Errors, StringComparison.Ordinal);
    }

    public sealed class Member : IAsyncLifetime
    {
        private readonly CertificateFolder _files = new();
        private ServerProcess _server = null!; // Set before the first test.

        public string CertificateFlags => $"--cert {_files.Good.CertFile} --key {_files.Good.KeyFile}";

        public async ValueTask InitializeAsync()
        {
            var options = new ServerOptions { DataDir = _files.Child("data"), SecureClientPort = FreePorts.Take() };
            _server = await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(Member).Assembly), options with
            {
                Extra =
                [
                    "--bcrypt-cost", "4", "--cert-file", _files.Good.CertFile, "--key-file", _files.Good.KeyFile, "--client-cert-auth",
                    "--trusted-ca-file", _files.Authority.File, "--listen-client-urls", $"{options.ClientUrl},{options.SecureClientUrl}",
                    "--advertise-client-urls", options.SecureClientUrl + "," + options.ClientUrl,
                ],
            });
            foreach (var line in (string[])["user add root:p", "user grant-role root root", "user add alice:p", "auth enable"])
            {
                Assert.Equal(0, (await RunAsync($"-w simple {line}")).ExitCode);
            }
        }

        public ValueTask DisposeAsync()
        {
            _server?.Dispose();
            _files.Dispose();
            return ValueTask.CompletedTask;
        }

        internal Task<CtlResult> RunAsync(string line) => Netcdctl.RunAtAsync(_server.Options.ClientUrl, line.Split(' '));

        internal Task<CtlResult> RunSecureAsync(string line) =>
            Netcdctl.RunAtAsync(_server.Options.SecureClientUrl, ["--cacert", _files.Authority.File, .. line.Split(' ')]);

        internal ChildProcess StartSecure(string line) =>
            NetcdctlProcess.Start(["--endpoints", _server.Options.SecureClientUrl, "--cacert", _files.Authority.File, .. line.Split(' ')]);

        internal async Task<string> WriteAsync(string name, string text)
        {
            await File.WriteAllTextAsync(_files.Child(name), text);
            return _files.Child(name);
        }
    }
}
