using System.Runtime.InteropServices;
using Netcd.Client;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Watching;

/// <summary>Tests what <c>exec-watch</c> does when its program is still running at the next change.</summary>
[Trait("Tier", "Integration")]
public sealed class ExecWatchTests : IDisposable
{
    private static readonly ServerProgram Server = ServerProgram.Netcd(typeof(ExecWatchTests).Assembly);

    private readonly TemporaryDirectory _directory = new();

    private string[] Log => File.Exists(_directory.Child("log")) ? File.ReadAllLines(_directory.Child("log")) : [];

    [Fact]
    public async Task With_queue_programs_run_sequentially()
    {
        // Each program waits for its own file.
        using var run = await StartAsync("--queue",
            "echo begin $ETCD_WATCH_VALUE >>log; until [ -e $ETCD_WATCH_VALUE ]; do sleep 0.02; done; echo end $ETCD_WATCH_VALUE >>log");
        await WriteAsync(run.Client, "1", "2", "3");
        await WaitForLogLineAsync("begin 1");
        foreach (var value in new[] { "3", "2", "1" })
        {
            await File.WriteAllTextAsync(_directory.Child(value), "");
        }

        await WaitForLogLineAsync("end 3");

        Assert.Equal(["begin 1", "end 1", "begin 2", "end 2", "begin 3", "end 3"], Log);
    }

    [Fact]
    public async Task With_restart_the_previous_program_is_terminated_first()
    {
        using var run = await StartAsync(
            "--restart",
            "trap 'echo end $ETCD_WATCH_VALUE >>log; exit' TERM; echo begin $ETCD_WATCH_VALUE >>log; while :; do sleep 0.02; done");
        await WriteAsync(run.Client, "1");
        await WaitForLogLineAsync("begin 1");
        await WriteAsync(run.Client, "2");
        await WaitForLogLineAsync("begin 2");

        Assert.Equal(["begin 1", "end 1", "begin 2"], Log);
    }

    [Theory]
    [InlineData(PosixSignal.SIGINT)]
    [InlineData(PosixSignal.SIGTERM)]
    public async Task With_restart_the_running_program_is_terminated_on_exit(PosixSignal signal)
    {
        using var run = await StartAsync(
            "--restart",
            "trap 'echo end $ETCD_WATCH_VALUE >>log; exit' TERM; echo begin $ETCD_WATCH_VALUE >>log; while :; do sleep 0.02; done");
        await WriteAsync(run.Client, "1");
        await WaitForLogLineAsync("begin 1");

        run.Command.Signal(signal);

        Assert.Equal(0, await run.Command.WaitForExitAsync());
        Assert.Equal(["begin 1", "end 1"], Log);
    }

    [Fact]
    public async Task A_value_too_long_for_an_environment_variable_does_not_stop_the_watch()
    {
        using var run = await StartAsync("--queue", "echo ${#ETCD_WATCH_VALUE} ${ETCD_WATCH_VALUE-none} | cut -c 1-12 >>log");

        await WriteAsync(run.Client, new string('x', 131054), new string('x', 131055), "1");
        await WaitForLogLineAsync("1 1");

        Assert.Equal(["131054 xxxxx", "0 none", "1 1"], Log);
        await Poll.UntilAsync("the user is told", () => run.Command.Errors
            == "The value of /watched is too long for a variable: /bin/sh starts without ETCD_WATCH_VALUE, and may get the key itself.\n");
    }

    [Fact]
    public async Task A_NUL_in_a_value_or_a_key_does_not_stop_the_watch()
    {
        using var run = await StartAsync("--recursive", "echo $ETCD_WATCH_KEY ${ETCD_WATCH_VALUE-none} >>log");

        await run.Client.Keys.SetAsync("/watched/a\0b", "c\0d");

        await WaitForLogLineAsync("/watched/a%00b none");
        await Poll.UntilAsync("the user is told", () => run.Command.Errors.Contains("/watched/a%00b has a NUL", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_program_with_a_path_is_not_searched_in_PATH()
    {
        using var server = await ServerProcess.StartAsync(Server, new ServerOptions { DataDir = _directory.Child("data") });
        using var client = new NetcdClient(new Uri(server.Options.ClientUrl));
        await WriteAsync(client, "1");

        var run = await NetcdctlProcess.ShellAsync(
            $"cd '{_directory.Path}'; touch true; "
                + $"netcdctl --endpoints {server.Options.ClientUrl} exec-watch --after-index 1 /watched -- ./true");

        Assert.Contains("Permission denied", run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task By_default_programs_run_concurrently()
    {
        using var run = await StartAsync("--recursive",
            "echo begin $ETCD_WATCH_VALUE >>log; until [ -e $ETCD_WATCH_VALUE ]; do sleep 0.02; done; echo end $ETCD_WATCH_VALUE >>log");
        await WriteAsync(run.Client, "1", "2");
        await WaitForLogLineAsync("begin 1");
        await WaitForLogLineAsync("begin 2");
        await File.WriteAllTextAsync(_directory.Child("2"), "");
        await WaitForLogLineAsync("end 2");
        await File.WriteAllTextAsync(_directory.Child("1"), "");
        await WaitForLogLineAsync("end 1");
    }

    public void Dispose() => _directory.Dispose();

    private static async Task WriteAsync(NetcdClient client, params string[] values)
    {
        foreach (var value in values)
        {
            await client.Keys.SetAsync("/watched", value);
        }
    }

    private Task WaitForLogLineAsync(string line) => Poll.UntilAsync($"{line} is logged", () => Log.Contains(line));

    /// <summary>Starts a server and the command. The watch starts after index 1, so it misses no change.</summary>
    private async Task<Run> StartAsync(string flag, string script)
    {
        var server = await ServerProcess.StartAsync(Server, new ServerOptions { DataDir = _directory.Child("data") });
        var command = NetcdctlProcess.Start(
        [
            "--endpoints", server.Options.ClientUrl,
            "exec-watch", flag, "--after-index", "1", "/watched", "--", "/bin/sh", "-c", $"cd '{_directory.Path}'; {script}",
        ]);
        return new Run(server, command, new NetcdClient(new Uri(server.Options.ClientUrl)));
    }

    private sealed record Run(ServerProcess Server, ChildProcess Command, NetcdClient Client) : IDisposable
    {
        public void Dispose()
        {
            Command.Dispose(); // Also kills the programs that it started.
            Client.Dispose();
            Server.Dispose();
        }
    }
}
