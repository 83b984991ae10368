using System.Text;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Terminals;

/// <summary>Tests netcdctl in scripts: pipes, redirections, and what other processes can see of it.</summary>
[Trait("Tier", "Integration")]
public sealed class PipeTests : IAsyncLifetime
{
    private readonly TemporaryDirectory _directory = new();
    private ServerProcess? _server;

    private string Url => _server!.Options.ClientUrl;

    private string Ctl => $"netcdctl {string.Join(' ', Netcdctl.TimeoutFlags)} --endpoints {Url}";

    public async ValueTask InitializeAsync() => _server = await ServerProcess.StartAsync(
        ServerProgram.Netcd(typeof(PipeTests).Assembly), new ServerOptions { DataDir = _directory.Child("data") });

    public ValueTask DisposeAsync()
    {
        _server?.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_watch_exits_silently_on_a_broken_pipe()
    {
        var run = await NetcdctlProcess.ShellAsync(
            $$"""
            {{Ctl}} set /key 1 >/dev/null
            {{Ctl}} watch --forever --after-index 1 /key | { read -r line; echo $line; exec </dev/null; {{Ctl}} set /key 2 >/dev/null; }
            echo ${PIPESTATUS[0]}
            """);

        Assert.Equal("1\n141\n", run.Output);
        Assert.Equal("", run.Errors);
    }

    [Fact]
    public async Task A_value_round_trips_byte_for_byte()
    {
        foreach (var value in new[] { "one\ntwo\n", "a\r\nb\tc\u0001 ", "\n", "café 😀" })
        {
            var run = await NetcdctlProcess.ShellAsync(
                $"printf %s \"$1\" | {Ctl} set /key >/dev/null; {Ctl} get /key | od -An -v -tx1; {Ctl} set /arg \"$1\" "
                    + $">/dev/null; {Ctl} get /arg | od -An -v -tx1",
                value);

            // The output has an extra trailing newline, as in etcdctl.
            var bytes = string.Concat(Encoding.UTF8.GetBytes($"{value}\n").Select(one => $"{one:x2}"));
            Assert.Equal(bytes + bytes, string.Concat(run.Output.Where(char.IsAsciiHexDigit)));
        }
    }

    [Fact]
    public async Task Invalid_UTF_8_is_sent_unchanged()
    {
        var piped = await NetcdctlProcess.ShellAsync($"printf '\\377\\000\\200x' | {Ctl} --debug set /key");
        var given = await NetcdctlProcess.ShellAsync($"{Ctl} --debug set /key $'\\377\\200x'");

        Assert.Contains("value=%FF%00%80x", piped.Errors, StringComparison.Ordinal);
        Assert.Contains("value=%FF%80x", given.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_proxy_from_the_environment_is_used()
    {
        // The server also accepts proxy-style requests, so it can stand in for the proxy.
        var run = await NetcdctlProcess.ShellAsync(
            $"{Ctl} set /key value; http_proxy={Url} netcdctl {string.Join(' ', Netcdctl.TimeoutFlags)} --no-sync --endpoints "
                + $"http://member.invalid:2379 get /key");

        Assert.Equal(("value\nvalue\n", ""), (run.Output, run.Errors));
    }

    [Fact]
    public async Task Appending_to_a_file_keeps_its_contents()
    {
        var file = _directory.Child("out");

        await NetcdctlProcess.ShellAsync($"(echo first; {Ctl} set /key second; {Ctl} get /key) >{file}; {Ctl} get /key >>{file}");

        Assert.Equal("first\nsecond\nsecond\nsecond\n", await File.ReadAllTextAsync(file));
    }

    [Fact]
    public async Task A_closed_stdout_or_stderr_is_not_a_failure()
    {
        var run = await NetcdctlProcess.ShellAsync($"{Ctl} set /key value >&-; echo $?; {Ctl} get /none 2>&-; echo $?; {Ctl} get /key");

        Assert.Equal("0\n4\nvalue\n", run.Output);
        Assert.Equal("", run.Errors);
    }

    [Fact]
    public async Task A_full_disk_is_a_failure()
    {
        var run = await NetcdctlProcess.ShellAsync($"{Ctl} set /key value >/dev/full; echo $?; {Ctl} export / >/dev/full; echo $?");

        Assert.Equal("1\n1\n", run.Output);
        Assert.Equal(string.Concat(Enumerable.Repeat("The output can't be written: No space left on device\n", 2)), run.Errors);
    }

    [Fact]
    public async Task An_input_that_cannot_be_read_is_a_failure()
    {
        var run = await NetcdctlProcess.ShellAsync($"{Ctl} set /key <{_directory.Path}; echo $?");

        Assert.Equal(("1\n", "The input can't be read: Is a directory\n"), (run.Output, run.Errors));
    }

    [Fact]
    public async Task A_non_blocking_pipe_receives_all_output()
    {
        var file = _directory.Child("value");
        await File.WriteAllTextAsync(file, new string('x', 1_000_000));
        await NetcdctlProcess.ShellAsync($"{Ctl} set /key <{file} >/dev/null");

        // The reader starts only once the pipe is full.
        var run = await ChildProcess.RunAsync(
            Installed.Find("python3"),
            [
                "-c",
                """
                import fcntl, os, subprocess, sys, termios
                reader, writer = os.pipe()
                os.set_blocking(writer, False)
                program = subprocess.Popen(sys.argv[1:], stdout=writer)
                size = fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ)
                waiting = bytearray(4)
                while int.from_bytes(waiting, sys.byteorder) < size and program.poll() is None:
                    fcntl.ioctl(reader, termios.FIONREAD, waiting)
                os.close(writer)
                print(len(open(reader, "rb").read()), program.wait())
                """,
                NetcdctlProcess.Program, .. Netcdctl.TimeoutFlags, "--endpoints", Url, "get", "/key",
            ],
            new Dictionary<string, string>());

        Assert.Equal(("1000001 0\n", ""), (run.Output, run.Errors));
    }

    [Fact]
    public async Task A_non_blocking_pipe_delivers_all_input()
    {
        // Each piece is written only when the pipe is empty, so the next read finds nothing.
        var run = await ChildProcess.RunAsync(
            Installed.Find("python3"),
            [
                "-c",
                """
                import fcntl, os, subprocess, sys, termios
                reader, writer = os.pipe()
                os.set_blocking(reader, False)
                program = subprocess.Popen(sys.argv[1:], stdin=reader)
                for _ in range(100):
                    os.write(writer, b"x")
                    while any(fcntl.ioctl(reader, termios.FIONREAD, bytes(4))) and program.poll() is None:
                        pass
                os.close(writer)
                print(program.wait())
                """,
                NetcdctlProcess.Program, .. Netcdctl.TimeoutFlags, "--endpoints", Url, "set", "/key",
            ],
            new Dictionary<string, string>());

        Assert.Equal(($"{new string('x', 100)}\n0\n", ""), (run.Output, run.Errors));
    }

    [Fact]
    public async Task Passwords_are_read_from_files_variables_and_stdin()
    {
        var file = _directory.Child("password");
        await File.WriteAllTextAsync(file, "se:cret\r\nOnly the first line counts.\n");

        var run = await NetcdctlProcess.ShellAsync(
            $"""
            {Ctl} user add root --new-password-file {file}
            {Ctl} auth enable
            {Ctl} --username root --password-file {file} set /a by-file
            ETCDCTL_PASSWORD=se:cret {Ctl} --username root set /b by-variable
            ETCDCTL_USERNAME=root:se:cret {Ctl} set /c by-both
            echo se:cret | {Ctl} --username root set /d by-pipe
            """);

        Assert.Equal(
            "User root created\nAuthentication Enabled\nby-file\nby-variable\nby-both\nPassword: \nby-pipe\n", run.Output);
    }

    [Theory]
    [InlineData("ETCDCTL_PASSWORD=$(printf 'gr\\374n')", "ETCDCTL_PASSWORD is not UTF-8")]
    [InlineData("printf 'gr\\374n\\n' |", "The password is not UTF-8. Set the terminal to UTF-8.")]
    public async Task A_password_that_is_not_UTF_8_is_refused(string source, string reason)
    {
        var run = await NetcdctlProcess.ShellAsync($"{source} {Ctl} --username root get /a");

        Assert.Contains(reason, run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_process_list_shows_no_password()
    {
        await NetcdctlProcess.ShellAsync($"{Ctl} set /key x");
        foreach (var flags in new[] { "--username root:secret", "-u root:secret", "--username=root:secret" })
        {
            using var watch = NetcdctlProcess.Start(
                ["--endpoints", Url, .. flags.Split(' '), "watch", "--forever", "--after-index", "1", "/key"]);
            await Poll.UntilAsync("it runs", () => watch.Output.Length > 0);

            var line = await File.ReadAllTextAsync($"/proc/{watch.Id}/cmdline");

            Assert.Contains("root:xxxxxx\0", line, StringComparison.Ordinal);
            Assert.DoesNotContain("secret", line, StringComparison.Ordinal);
        }
    }
}
