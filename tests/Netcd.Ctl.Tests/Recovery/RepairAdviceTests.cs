using System.Text.RegularExpressions;
using Netcd.Ctl.Tests.Differential;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Repair;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>Provokes the advice of repair, --rejoin and <c>recover</c>, follows it, and finds the keys and the users.</summary>
public sealed class RepairAdviceTests : IDisposable
{
    private const string Login = "root:secret";

    private static readonly ServerProgram Server = ServerProgram.Netcd(typeof(RepairAdviceTests).Assembly);

    private readonly TemporaryDirectory _directory = new();
    private readonly Dictionary<string, ServerOptions> _options = [];
    private readonly Dictionary<string, ServerProcess> _servers = [];

    public void Dispose()
    {
        _servers.Values.ToList().ForEach(static server => server.Dispose());
        _directory.Dispose();
    }

    [Fact]
    public async Task Recover_brings_back_a_cluster_whose_members_are_all_damaged_from_their_reports()
    {
        await FillAndStopAsync(["a", "b", "c"]);
        CutLog("a", "<first>");
        CutLog("b", "<last>");
        CutLog("c", "<first>");
        var repairs = new RepairFiles(new PhysicalFileSystem(), new DataDirectoryOptions { Path = _options["b"].DataDir });
        repairs.Write(new RepairNote(RepairStage.DropLog, Identity: null, PeerUrls: []));
        repairs.SetStateAside();
        repairs.SetLogAside();
        Launch("a");
        Launch("c");
        await WaitForLogAsync("a", "\"netcdctl recover\" finds the newest copy");
        await KillAllAsync();
        foreach (var (name, options) in _options)
        {
            var report = await RunAsync($"recover --report --data-dir {options.DataDir}");
            await File.WriteAllTextAsync(_directory.Child($"{name}.json"), report);
        }

        var advice = await RunAsync($"recover {string.Join(' ', _options.Keys.Select(name => _directory.Child($"{name}.json")))}");

        Assert.Contains("The newest usable copy is b.", advice, StringComparison.Ordinal);
        await FollowAsync(advice);
        await AssertKeysAndUsersAsync();
    }

    [Fact]
    public async Task Recover_prefers_the_backup_to_members_that_have_lost_what_it_has()
    {
        var backup = _directory.Child("backup");
        await FillAndStopAsync(["a"], "--backup-url", backup);
        CutLog("a", "<first>");

        var advice = await RunAsync($"recover --backup-url {backup} {_options["a"].DataDir}");

        var restore = Regex.Match(advice, "do what it says: netcdctl (restore .* --output-dir) recovered");
        Assert.True(restore.Success, advice);
        await RunAsync($"{restore.Groups[1].Value} {_directory.Child("recovered")}");
        _options["a"] = _options["a"] with { DataDir = Path.Combine(_directory.Child("recovered"), "a") };
        Launch("a");
        await AssertKeysAndUsersAsync();
    }

    [Fact]
    public async Task One_of_two_that_has_lost_its_log_comes_back_by_force_and_rejoin()
    {
        await FillAndStopAsync(["a", "b"]);
        CutLog("a", "<first>");
        Launch("b");
        Launch("a");

        await WaitForLogAsync("a", "Restart that one with --force-new-cluster. Then move this member's data directory and its log away");
        await _servers["b"].StopAsync();
        Launch("b", "--force-new-cluster");
        await WaitUntilServingAsync("b");
        Directory.Move(_options["a"].DataDir, _directory.Child("away"));
        Rejoin("a", _options["b"].ClientUrl);

        await AssertKeysAndUsersAsync();
    }

    [Fact]
    public async Task Recover_says_if_a_start_is_enough_and_a_damaged_member_that_was_removed_rejoins()
    {
        await FillAndStopAsync(["a", "b", "c"]);
        CutLog("a", "<first>");
        var advice = await RunAsync($"recover {string.Join(' ', _options.Values.Select(static options => options.DataDir))}");
        Assert.Contains("1. Start all members with their usual flags.", advice, StringComparison.Ordinal);
        Launch("b");
        Launch("c");
        await WaitUntilServingAsync("b");
        var id = Regex.Match((await AtAsync("b", $"member list --user {Login}")).Output, @"(\w+), started, a,").Groups[1].Value;
        await InsistAsync("b", $"member remove {id} --user {Login}");

        Launch("a");
        await WaitForLogAsync("a", "To add it again, move this member's data directory and its log away, and start it with --rejoin");
        Directory.Move(_options["a"].DataDir, _directory.Child("away"));
        Rejoin("a", _options["b"].ClientUrl);

        await AssertKeysAndUsersAsync();
    }

    private static async Task<string> RunAsync(string line)
    {
        var result = await Netcdctl.RunAsync("netcdctl", line.Split(' '), input: "");
        Assert.True(result.ExitCode == 0, $"{line}: {result}");
        return result.Output;
    }

    /// <summary>Each member has the users and both keys in its log and in <c>db</c>, and so has the backup.</summary>
    private async Task FillAndStopAsync(string[] names, params string[] flags)
    {
        var members = names.Select(name => new ServerOptions { Name = name, DataDir = _directory.Child(name) }).ToList();
        var cluster = string.Join(',', members.Select(static member => $"{member.Name}={member.PeerUrl}"));
        foreach (var member in members)
        {
            _options[member.Name] =
                member with { InitialCluster = cluster, HeartbeatMs = 50, ElectionMs = 500, Extra = ["--bcrypt-cost", "4", .. flags] };
            Launch(member.Name);
        }

        await Task.WhenAll(names.Select(name => InsistAsync(name, "put ready 1")));
        foreach (var line in (string[])[$"user add {Login}", "user grant-role root root", "user add alice:hers", "auth enable"])
        {
            await InsistAsync("a", line);
        }

        await InsistAsync("a", $"put k1 <first> --user {Login}");
        await InsistAsync("a", $"put k2 <last> --user {Login}");
        foreach (var db in members.Select(static member => Path.Combine(member.DataDir, "member", "snap", "db")))
        {
            await Poll.UntilAsync("db has the last value", () => FileText.Has(db, "<last>"));
        }

        await Task.WhenAll(_servers.Values.Select(static server => server.StopAsync()));
    }

    private async Task FollowAsync(string advice)
    {
        foreach (var step in Regex.Matches(advice, @"(?m)^  \d+\. (.*)$").Select(static match => match.Groups[1].Value))
        {
            switch (step.Split(' '))
            {
                case ["Stop", "all", ..]:
                    await KillAllAsync();
                    break;
                case ["For", _, "run:", "netcdctl", .. var command]:
                    await RunAsync(string.Join(' ', command));
                    break;
                case ["Start", var name, .., "--force-new-cluster"]:
                    Launch(name, "--force-new-cluster");
                    break;
                case ["Once", var name, ..]:
                    await WaitUntilServingAsync(name);
                    await _servers[name].StopAsync();
                    Launch(name);
                    break;
                case ["Start", var name, .., "--rejoin", var url]:
                    Rejoin(name, url);
                    break;
                default:
                    Assert.Fail($"cannot follow: {step}");
                    break;
            }
        }
    }

    private async Task AssertKeysAndUsersAsync()
    {
        foreach (var name in _options.Keys)
        {
            Assert.Equal("<first>\n<last>\n", await InsistAsync(name, $"get k --prefix --print-value-only --user {Login}"));
            Assert.Equal("alice\nroot\n", await InsistAsync(name, $"user list --user {Login}"));
            Assert.NotEqual(0, (await AtAsync(name, "get k1")).ExitCode);
        }
    }

    /// <summary>The disk drops the log from a value on. <c>db</c> shows that.</summary>
    private void CutLog(string name, string value)
    {
        var segment = Directory.GetFiles(Path.Combine(_options[name].DataDir, "member", "wal"), "*.wal").Single();
        var bytes = File.ReadAllBytes(segment);
        File.WriteAllBytes(segment, bytes[..bytes.AsSpan().IndexOf(System.Text.Encoding.ASCII.GetBytes(value))]);
    }

    private void Launch(string name, params string[] flags)
    {
        _servers.GetValueOrDefault(name)?.Dispose();
        _servers[name] = ServerProcess.Launch(Server, _options[name] with { Extra = [.. _options[name].Extra, .. flags] });
    }

    private void Rejoin(string name, string url)
    {
        File.WriteAllText(_directory.Child($"{name}.login"), Login);
        Launch(name, "--rejoin", url, "--rejoin-login-file", _directory.Child($"{name}.login"));
    }

    private Task KillAllAsync() =>
        Task.WhenAll(_servers.Values.Where(static server => !server.HasExited).Select(static server => server.KillAsync()));

    private Task<string> WaitUntilServingAsync(string name) => InsistAsync(name, $"get k1 --user {Login}");

    private Task<string> WaitForLogAsync(string name, string text) => Poll.UntilAsync(
        $"{name} logs {text}", () => Task.FromResult(_servers[name].Log.Contains(text, StringComparison.Ordinal) ? "" : null), Logs);

    private Task<string> InsistAsync(string name, string line)
    {
        CtlResult? last = null;
        return Poll.UntilAsync(
            $"{line} at {name}", async () => (last = await AtAsync(name, line)).ExitCode == 0 ? last.Output : null,
            () => $"{last}{Logs()}");
    }

    private Task<CtlResult> AtAsync(string name, string line) => Netcdctl.RunAsync(
        "etcdctl", [.. line.Split(' '), "--endpoints", _options[name].ClientUrl, "--command-timeout", "20s"], input: "",
        new Dictionary<string, string> { ["ETCDCTL_API"] = "3" });

    private string Logs() => string.Concat(_servers.Select(static server => $"\n--- {server.Key}\n{server.Value.Log}"));
}
