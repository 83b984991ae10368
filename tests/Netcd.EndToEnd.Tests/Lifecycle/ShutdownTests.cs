using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Lifecycle;

public sealed class ShutdownTests
{
    [Theory]
    [InlineData(PosixSignal.SIGTERM, 143)]
    [InlineData(PosixSignal.SIGINT, 130)]
    public async Task A_signal_stops_the_server_cleanly_with_the_matching_exit_status(PosixSignal signal, int status)
    {
        using var directory = new TemporaryDirectory();
        using var server = await TestServers.StartNetcdAsync(directory);

        server.Signal(signal);

        Assert.Equal(status, await server.WaitForExitAsync());
        AssertStoppedCleanly(server);
    }

    /// <summary>A shell without job control starts background ("&amp;") commands this way.</summary>
    [Theory]
    [InlineData(PosixSignal.SIGTERM, 143)]
    [InlineData(PosixSignal.SIGINT, 130)]
    public async Task A_signal_stops_a_server_that_was_started_with_it_ignored(PosixSignal signal, int status)
    {
        using var directory = new TemporaryDirectory();
        var shell = new ServerProgram(
            "netcd", "/bin/sh", ["-c", "trap '' INT TERM; exec \"$0\" \"$@\"", TestServers.Netcd.Path]);
        using var server = await ServerProcess.StartAsync(shell, new ServerOptions { DataDir = directory.Child("data") });

        server.Signal(signal);

        Assert.Equal(status, await server.WaitForExitAsync());
        AssertStoppedCleanly(server);
    }

    /// <summary>The kernel drops a signal to process 1 that it has no handler for.</summary>
    [Theory]
    [InlineData(PosixSignal.SIGTERM)]
    [InlineData(PosixSignal.SIGINT)]
    [Trait("Tier", "System")]
    public async Task A_signal_stops_process_1_of_a_container(PosixSignal signal)
    {
        using var directory = new TemporaryDirectory();
        var container = new ServerProgram(
            "netcd", Installed.Find("unshare"), ["--pid", "--fork", "--kill-child", "--mount-proc", TestServers.Netcd.Path]);
        using var server = await ServerProcess.StartAsync(container, new ServerOptions { DataDir = directory.Child("data") });
        var children = await File.ReadAllTextAsync($"/proc/{server.Id}/task/{server.Id}/children");
        using var child = Process.GetProcessById(int.Parse(children, CultureInfo.InvariantCulture));

        Assert.True(child.Signal(signal));

        Assert.Equal(0, await server.WaitForExitAsync());
        AssertStoppedCleanly(server);
    }

    /// <summary>Opening a pipe waits for its reader, so the signal arrives while the server reads its settings.</summary>
    [Fact]
    [Trait("Tier", "System")]
    public async Task A_signal_stops_process_1_before_it_has_read_its_settings()
    {
        using var directory = new TemporaryDirectory();
        const string Script = """
            mkfifo "$1"
            unshare --pid --fork --kill-child --mount-proc "$0" --config-file "$1" &
            exec 3>"$1"
            kill $(cat /proc/$!/task/$!/children)
            wait $!
            """;

        var result = await ChildProcess.RunAsync(
            "/bin/sh", ["-c", Script, TestServers.Netcd.Path, directory.Child("settings")], new Dictionary<string, string>());

        Assert.Equal(0, result.Status);
    }

    [Fact]
    public async Task Stopping_disconnects_watchers_without_a_final_chunk()
    {
        using var directory = new TemporaryDirectory();
        using var server = await TestServers.StartNetcdAsync(directory);
        using var watch = await server.ConnectAsync();
        await watch.SendAsync(RawRequest.Get("/v2/keys/foo?wait=true").Bytes);
        Assert.Equal(200, (await watch.ReadHeadAsync()).Status);

        Assert.Equal(143, await server.StopAsync());

        Assert.Equal(string.Empty, await watch.ReadToEndAsync());
    }

    [Fact]
    public async Task A_stopped_server_starts_again_with_the_next_index()
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Child("data") };
        using (var server = await ServerProcess.StartAsync(TestServers.Netcd, options))
        {
            Assert.Equal(3UL, (await server.GetAsync("/v2/keys/")).EtcdIndex);
            await server.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/foo", "value=bar"));
            await server.StopAsync();
        }

        using var again = await ServerProcess.StartAsync(TestServers.Netcd, options);
        var response = await again.GetAsync("/v2/keys/foo");

        Assert.Equal(5UL, response.EtcdIndex);
        Assert.Equal(
            """{"action":"get","node":{"key":"/foo","value":"bar","modifiedIndex":4,"createdIndex":4}}""" + "\n",
            response.Body);
    }

    /// <summary>The exit status does not tell: a process that the signal kills has the same.</summary>
    private static void AssertStoppedCleanly(ServerProcess server) =>
        Assert.Contains(" signal, shutting down...", server.Log, StringComparison.Ordinal);
}
