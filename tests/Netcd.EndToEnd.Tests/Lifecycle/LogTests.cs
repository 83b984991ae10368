using System.Runtime.InteropServices;
using System.Text.Json;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Lifecycle;

public sealed class LogTests
{
    /// <summary>The messages that a single-member cluster logs during its lifetime, in any order.</summary>
    private static readonly string[] Events =
    [
        "configuring peer listeners", "configuring client listeners", "starting an etcd server", "starting local member",
        "starting etcd server", "added member", "setting up initial cluster version", "set initial cluster version",
        "enabled capabilities for version", "published local member to cluster through raft",
        "serving client traffic insecurely; this is strongly discouraged!", "triggering snapshot", "saved snapshot",
        "received signal; shutting down", "skipped leadership transfer for single voting member cluster",
        "now serving peer/client/metrics", "closed etcd server", "server has been already initialized",
        "recovered v2 store from snapshot", "restarting local member",
    ];

    [Fact]
    public async Task The_structured_log_has_the_same_messages_and_fields_as_etcd()
    {
        using var directory = new TemporaryDirectory();
        var etcd = await StructuredLogAsync(TestServers.Etcd, directory);
        var netcd = await StructuredLogAsync(TestServers.Netcd, directory);

        Assert.Empty(Events.Except(etcd.Keys)); // Otherwise the test itself is wrong.
        Assert.Empty(Events.Except(netcd.Keys));
        foreach (var message in Events)
        {
            // Apart from its "netcd-" fields, netcd logs a subset of etcd's fields, in the same order and with the same JSON kinds.
            Assert.Equal(
                etcd[message].Where(field => netcd[message].Contains(field)),
                netcd[message].Where(field => !field.StartsWith("netcd-", StringComparison.Ordinal)));
        }
    }

    /// <summary>nohup starts a program with SIGHUP ignored.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("trap '' HUP; ")]
    public async Task SIGHUP_reopens_the_log_files_and_does_not_stop_the_member(string before)
    {
        using var directory = new TemporaryDirectory();
        var (log, audit) = (directory.Child("etcd.log"), directory.Child("audit"));
        var shell = new ServerProgram("netcd", "/bin/sh", ["-c", before + "exec \"$0\" \"$@\"", TestServers.Netcd.Path]);
        using var server = await ServerProcess.StartAsync(shell, new ServerOptions
        {
            DataDir = directory.Child("data"),
            Extra = ["--log-outputs", log, "--audit-log", audit],
        });
        // The member may serve its first request before that line is written, which would then go into the new file.
        await Poll.UntilAsync("it has logged its start", () => File.ReadAllText(log).Contains("ready to serve", StringComparison.Ordinal));
        File.Move(log, log + ".1");
        File.Move(audit, audit + ".1");

        server.Signal(PosixSignal.SIGHUP);
        await Poll.UntilAsync("both are there again", () => File.Exists(log) && File.Exists(audit));
        Assert.Equal(200, (await server.GetAsync("/v2/keys/")).Status);
        Assert.Equal(143, await server.StopAsync());

        Assert.Contains("ready to serve client requests", await File.ReadAllTextAsync(log + ".1"), StringComparison.Ordinal);
        Assert.Contains("received terminated signal, shutting down...", await File.ReadAllTextAsync(log), StringComparison.Ordinal);
        Assert.Contains("/v2/keys", await File.ReadAllTextAsync(audit), StringComparison.Ordinal);
        Assert.Empty(server.Log);
    }

    /// <summary>
    /// The .NET console emits escape codes even if it is only written to, and they would end up in every log captured from a terminal.
    /// </summary>
    [Theory]
    [InlineData("--version", "etcd Version: 3.5.33")]
    [InlineData("--no-such-flag", "flag provided but not defined: -no-such-flag")]
    [InlineData("", "ready to serve client requests")]
    public async Task A_terminal_gets_no_escape_codes(string argument, string expected)
    {
        using var directory = new TemporaryDirectory();
        var arguments = argument.Length > 0 ? [argument] : new ServerOptions { DataDir = directory.Child("data") }.Arguments();
        var command = $"'{TestServers.Netcd.Path}' {string.Join(' ', arguments)}";
        using var terminal = ChildProcess.Start(
            Installed.Find("script"), ["-qfec", command, "/dev/null"], new Dictionary<string, string> { ["TERM"] = "xterm-256color" });

        await Poll.UntilAsync("it has said so", () => terminal.Output.Contains(expected, StringComparison.Ordinal));

        Assert.DoesNotContain('\u001b', terminal.Output);
    }

    /// <summary>Starts a server twice and returns its log messages with the names and kinds of their fields.</summary>
    private static async Task<Dictionary<string, string[]>> StructuredLogAsync(ServerProgram program, TemporaryDirectory directory)
    {
        var log = directory.Child(program.Name + ".log");
        var options = new ServerOptions
        {
            DataDir = directory.Child(program.Name),
            SnapshotCount = 5,
            Extra = ["--logger=zap", $"--log-outputs={log}"],
        };
        for (var start = 0; start < 2; start++)
        {
            using var server = await ServerProcess.StartAsync(program, options);
            for (var write = 0; write < 6; write++)
            {
                await server.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/foo", "value=bar"));
            }

            await Poll.UntilAsync(
                "a snapshot is saved", () => File.ReadAllText(log).Contains("saved snapshot", StringComparison.Ordinal));
            await server.StopAsync();
        }

        var events = new Dictionary<string, string[]>(StringComparer.Ordinal);
        foreach (var line in await File.ReadAllLinesAsync(log))
        {
            using var json = JsonDocument.Parse(line);
            events[json.RootElement.GetProperty("msg").GetString()!] =
                [.. json.RootElement.EnumerateObject().Select(field => $"{field.Name}: {KindOf(field.Value)}")];
        }

        return events;
    }

    private static string KindOf(JsonElement value) =>
        value.ValueKind is JsonValueKind.True or JsonValueKind.False ? "Boolean" : value.ValueKind.ToString();
}
