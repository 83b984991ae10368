using System.Net;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text.Json;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Migration;

/// <summary>Runs the manual's commands that move a Patroni cluster from <c>etcd</c> to <c>etcd3</c>. Requires root.</summary>
[SupportedOSPlatform("linux")]
[Trait("Tier", "System")]
public sealed class PatroniMigrationTests : IDisposable
{
    private const string SettingsInManual = "/etc/patroni/config.yml";

    private readonly TemporaryDirectory _directory = new();
    private readonly List<Patroni> _nodes = [];
    private ChildProcess? _migration;

    public void Dispose()
    {
        _migration?.Dispose();
        _nodes.ForEach(node => node.Dispose());
        _directory.Dispose();
    }

    [Fact]
    public async Task PostgreSQL_keeps_running_with_its_leader_and_settings_and_then_switches_over_through_v3()
    {
        File.SetUnixFileMode(_directory.Path, (UnixFileMode)0b111_001_001); // The postgres user must traverse it.
        using var server = await ServerProcess.StartAsync(
            ServerProgram.Netcd(typeof(PatroniMigrationTests).Assembly), new ServerOptions { DataDir = _directory.Child("netcd") });
        var url = server.Options.ClientUrl;
        foreach (var (name, role) in new[] { ("a", "leader"), ("b", "replica") })
        {
            _nodes.Add(Patroni.Start(name, _directory.Child(name), [url], discoversMembers: true, section: "etcd"));
            await WaitForRoleAsync(_nodes[^1], role);
        }

        Assert.Equal(HttpStatusCode.OK, (await _nodes[0].SendAsync(HttpMethod.Patch, "config", """{"retry_timeout":11}""")).Status);
        var before = await Task.WhenAll(_nodes.Select(StartTimeAsync));

        var commands = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "patroni.md"))
            .Where(line => line.StartsWith("$ ", StringComparison.Ordinal))
            .Select(line => line[2..].Split('#')[0].Trim().Replace("demo", Patroni.Cluster, StringComparison.Ordinal));
        foreach (var command in commands)
        {
            await RunAsync(command, url);
        }

        Assert.Equal(before, await Task.WhenAll(_nodes.Select(StartTimeAsync)));
        Assert.Contains("\"retry_timeout\": 11", (await _nodes[1].SendAsync(HttpMethod.Get, "config", "")).Text, StringComparison.Ordinal);
        var switchover = await _nodes[0].SendAsync(HttpMethod.Post, "switchover", """{"leader":"a","candidate":"b"}""");
        Assert.True(switchover.Status == HttpStatusCode.OK, $"{switchover}\n{Logs()}");
        Assert.Equal(
            "b\n", await EtcdctlV3.RunAsync(server.Options, "get", "--print-value-only", $"/service/{Patroni.Cluster}/leader"));

        var again = await Netcdctl.RunAtAsync(url, "migrate", $"/service/{Patroni.Cluster}", "--once");
        Assert.StartsWith("Other clients have written to the v3 prefix", again.Errors, StringComparison.Ordinal);
    }

    private static async Task<string?> StartTimeAsync(Patroni node)
    {
        using var status = JsonDocument.Parse((await node.SendAsync(HttpMethod.Get, "patroni", json: "")).Text);
        return status.RootElement.GetProperty("postmaster_start_time").GetString();
    }

    private async Task RunAsync(string command, string url)
    {
        switch (command.Split(' '))
        {
            case ["netcdctl", .. var arguments, "&"]:
                var migration = _migration = NetcdctlProcess.Start(["--endpoints", url, .. arguments]);
                await Poll.UntilAsync("it follows", () => migration.Errors.Contains("Following", StringComparison.Ordinal));
                break;
            case ["kill", ..]:
                _migration!.Signal(PosixSignal.SIGTERM);
                Assert.True(await _migration.WaitForExitAsync() == 0, _migration.Errors);
                Assert.StartsWith("Verified", _migration.Output, StringComparison.Ordinal);
                break;
            case ["systemctl", "stop", "patroni"]:
                await Task.WhenAll(_nodes.Select(node => node.StopAsync()));
                break;
            case ["systemctl", "start", "patroni"]:
                _nodes.ForEach(node => node.Resume());
                await WaitForRoleAsync(_nodes[0], "leader");
                await WaitForRoleAsync(_nodes[1], "replica");
                break;
            case var words:
                foreach (var node in words[0] == "sed" ? _nodes : _nodes[..1])
                {
                    var line = command.Replace(SettingsInManual, node.Settings, StringComparison.Ordinal);
                    var run = await NetcdctlProcess.ShellAsync($"export ETCDCTL_ENDPOINTS={url}; {line}");
                    Assert.True(run.Status == 0, $"{line}\n{run}\n{Logs()}");
                }

                break;
        }
    }

    private Task<string> WaitForRoleAsync(Patroni node, string role) => Poll.UntilAsync(
        $"{node.Name} is {role}", async () => await node.HasRoleAsync(role) ? role : null, Logs, deadline: 4 * Poll.Deadline);

    private string Logs() => string.Join('\n', _nodes.Select(node => node.Log));
}
