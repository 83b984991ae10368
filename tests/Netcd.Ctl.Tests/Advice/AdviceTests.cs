using static Netcd.Ctl.Tests.Advice.AdvisedCluster;

namespace Netcd.Ctl.Tests.Advice;

/// <summary>Provokes a message, does what it says, and finds the keys and the users. <c>Advice.txt</c> lists the messages.</summary>
[Trait("Tier", "Integration")]
public abstract class AdviceTests(AdviceSetup setup) : IDisposable
{
    private readonly AdvisedCluster _cluster = new(setup);

    public void Dispose()
    {
        _cluster.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task A_killed_restore_is_repeated()
    {
        await _cluster.BootstrapAsync(["n1"]);
        await _cluster.AwaitBackupAsync();
        _cluster.Kill("n1");
        var (output, restored) = (_cluster.PathOf("new"), _cluster.PathOf("new/n1"));
        var restore = $"restore --backup-url {_cluster.Backup} --initial-cluster {_cluster.ListOf("n1")} --output-dir {output}";
        await _cluster.SucceedAsync("n1", restore);
        Directory.Move($"{restored}/member", $"{Directory.CreateDirectory($"{restored}/netcdctl.part").FullName}/member");

        _cluster.StartOn(restored);
        await _cluster.AwaitLogAsync("n1", "a restore has not finished.*run the restore again");
        Directory.Move(_cluster.DataOf("n1"), restored);
        await _cluster.SucceedAsync("n1", restore);
        _cluster.StartOn(restored);

        await _cluster.AssertKeysAndUsersAsync("n1");
    }

    [Fact]
    public async Task A_lost_member_is_restored()
    {
        await _cluster.BootstrapAsync(["n1"]);
        await _cluster.AwaitBackupAsync();
        _cluster.Kill("n1");
        Directory.Delete(_cluster.DataOf("n1"), recursive: true);
        var output = _cluster.PathOf("new");
        var restore = $"restore --backup-url {_cluster.Backup} --initial-cluster {_cluster.ListOf("n1")} --output-dir {output}";
        await _cluster.SucceedAsync("n1", restore);
        var refusal = await _cluster.RunAsync("n1", restore);
        Directory.Move(Read(refusal.Errors, @"(\S+) holds member.*Move it away")[0], _cluster.PathOf("old"));

        var advice = await _cluster.SucceedAsync("n1", restore);

        // The operator overlooks the line about settings files, and then moves a directory too many.
        _cluster.Start("n1", Read(advice, "usual flags and:\n  (.*)")[0].Split(' '));
        if (_cluster.HasFiles)
        {
            Read(advice, "A member with --config-file ignores the flags below");
            Directory.Move(output, (await _cluster.AwaitLogAsync("n1", @"move that directory to (\S+),"))[0]);
            _cluster.Start("n1");
            var paths = await _cluster.AwaitLogAsync("n1", @"one level too deep.*\(move (\S+) into (\S+)\)");
            Directory.Move(paths[0], Path.Combine(paths[1], Path.GetFileName(paths[0])));
            _cluster.Start("n1");
        }

        await _cluster.AssertKeysAndUsersAsync("n1");
    }

    [Fact]
    public async Task A_survivor_goes_on_alone()
    {
        await _cluster.BootstrapAsync(["n1", "n2"]);
        _cluster.Kill("n2");

        var report = await _cluster.UntilAsync("n1", "doctor", "lost for good");
        _cluster.Kill("n1");
        var recover = $"{Read(report, "run \"netcdctl (recover)\"")[0]} {_cluster.DataOf("n1")}";
        var without = Read(await _cluster.SucceedAsync("n1", recover), "run this command again with (--without n2)")[0];
        var advice = await _cluster.SucceedAsync("n1", $"{recover} {without}");
        await RecoverySteps.FollowAsync(_cluster, advice, ["n1"]);

        await _cluster.AssertKeysAndUsersAsync("n1");
        _cluster.MoveAway(_cluster.DataOf("n2"));
        _cluster.Rejoin("n2", Read(advice, @"If you replace n2 later, .* --rejoin (\S+)")[0]);
        await _cluster.AssertKeysAndUsersAsync("n2");
    }

    [Fact]
    public async Task A_restore_to_an_earlier_point_gives_up_the_later_writes()
    {
        await _cluster.BootstrapAsync(["n1"]);
        await _cluster.AwaitBackupAsync();
        await _cluster.AwaitBackupAsync();
        _cluster.Kill("n1");
        var source = $"--backup-url {_cluster.Backup}";
        var latest = await _cluster.RunAsync("n1", $"restore {source} --output-file {_cluster.NewPath()}");

        await _cluster.RestoreAsync($"{source} --revision 3");

        Assert.Equal((0, ""), (latest.ExitCode, latest.Errors));
        Assert.DoesNotContain("recover", await _cluster.UntilAsync("n1", "doctor", "backup is current"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_removed_member_keeps_its_data()
    {
        await _cluster.BootstrapAsync(["n1", "n2"]);
        await _cluster.AssertKeysAndUsersAsync("n2");
        var id = Read(await _cluster.SucceedAsync("n1", "member list", api: "3"), @"(\w+), started, n2")[0];
        await _cluster.UntilAsync("n1,n2", $"move-leader {id}", "Leadership transferred"); // A follower may never apply its removal.
        await _cluster.RepeatAsync(
            "n2", $"member remove {id}", api: "3", result => result.ExitCode == 0 || _cluster.HasLogged("n2", "permanently removed"));
        await _cluster.AwaitLogAsync("n2", "permanently removed");
        _cluster.Kill("n1");
        var settings = _cluster.HasFiles ? await File.ReadAllTextAsync(_cluster.FileOf("n2")) : null;
        await _cluster.StartWithAsync("n2", "--force-new-cluster");

        var command = (await _cluster.AwaitLogAsync("n2", "run \"netcdctl (backup .*) <new directory>\""))[0];
        _cluster.Kill("n2");
        await _cluster.SucceedAsync("n2", $"{command} {_cluster.PathOf("copy")}");
        Directory.Move(_cluster.DataOf("n2"), _cluster.PathOf("old"));
        Directory.Move(_cluster.PathOf("copy"), _cluster.DataOf("n2"));

        // The operator forgets the flag at first.
        await (settings is null ? Task.CompletedTask : File.WriteAllTextAsync(_cluster.FileOf("n2"), settings));
        _cluster.Start("n2");
        await _cluster.StartWithAsync("n2", (await _cluster.AwaitLogAsync("n2", @"from a backup, start it once with (\S+)"))[0]);
        await _cluster.AssertKeysAndUsersAsync("n2");
    }

    [Fact]
    public async Task A_member_that_never_started_is_removed_and_added_again()
    {
        await _cluster.BootstrapAsync(["n1"]);
        var add = await PrepareSecondAsync();
        await _cluster.SucceedAsync("n1", add);
        var another = await _cluster.RunAsync("n1", "member add n3 --peer-urls https://127.0.0.1:1");
        Read(another.Errors, "start it, or remove it if its URL is wrong");

        var advice = Read((await _cluster.RunAsync("n1", "doctor")).Output, @"remove it with (member remove \w+).*ETCDCTL_API=(\d)");
        await _cluster.SucceedAsync("n1", advice[0], api: advice[1]);
        var printed = await _cluster.SucceedAsync("n1", add);
        _cluster.Kill("n1");
        Join("n2", printed);
        await _cluster.AwaitLogAsync("n2", "start the other members first");
        _cluster.Start("n1");
        await _cluster.AssertKeysAndUsersAsync("n1");
        Join("n2", printed);

        await _cluster.AssertKeysAndUsersAsync("n2");
        Assert.DoesNotContain("differ", (await _cluster.RunAsync("n1", "doctor")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_first_member_is_added_again_with_an_empty_directory()
    {
        await _cluster.BootstrapAsync(["n1"]);
        await AddSecondAsync();
        await _cluster.RemoveAsync("n1", through: "n2");
        _cluster.Kill("n1");
        Directory.Delete(_cluster.DataOf("n1"), recursive: true);

        var printed = await _cluster.UntilAsync("n2", $"member add n1 --peer-urls {_cluster.PeerUrlOf("n1")}", "ETCD_");
        Join("n1", printed);
        if (_cluster.HasFiles)
        {
            var keys = await _cluster.AwaitLogAsync("n1", @"says to join a cluster.*\(write (\S+) and (\S+) in the file\)");
            var kept = File.ReadLines(_cluster.FileOf("n1")).Where(line => !keys.Contains(line.Split(':')[0])).ToList();
            await File.WriteAllLinesAsync(_cluster.FileOf("n1"), [.. kept, .. keys.Select(key => $"{key}: {ValueOf(key, printed)}")]);
            _cluster.Start("n1");
        }

        await _cluster.AssertKeysAndUsersAsync("n1");
    }

    [Fact]
    public async Task A_forgotten_force_new_cluster_is_taken_away()
    {
        await _cluster.BootstrapAsync(["n1"]);
        var settings = _cluster.HasFiles ? await File.ReadAllTextAsync(_cluster.FileOf("n1")) : null;
        await _cluster.StartWithAsync("n1", "--force-new-cluster");
        await _cluster.AwaitLogAsync("n1", "Take --force-new-cluster away now");
        await _cluster.AssertKeysAndUsersAsync("n1");
        await AddSecondAsync();

        _cluster.Kill("n2");
        _cluster.Start("n1", "--force-new-cluster");
        await _cluster.AwaitLogAsync("n1", "--force-new-cluster does nothing, since an earlier start has had it");
        _cluster.Start("n2");
        await _cluster.AssertKeysAndUsersAsync("n2");
        await (settings is null ? Task.CompletedTask : File.WriteAllTextAsync(_cluster.FileOf("n1"), settings));
        _cluster.Start("n1");

        await _cluster.AssertKeysAndUsersAsync("n1");
        await _cluster.AssertKeysAndUsersAsync("n2");
    }

    [Fact]
    public async Task A_member_that_has_bootstrapped_by_mistake_joins()
    {
        await _cluster.BootstrapAsync(["n1"], "--max-txn-ops=500");
        var add = await PrepareSecondAsync();
        var settings = _cluster.HasFiles ? await File.ReadAllTextAsync(_cluster.FileOf("n2")) : null;
        var mistaken = settings?.Replace("existing", "new", StringComparison.Ordinal)
            .Replace(_cluster.ListOf("n1", "n2"), _cluster.ListOf("n2"), StringComparison.Ordinal);
        await (settings is null ? Task.CompletedTask : File.WriteAllTextAsync(_cluster.FileOf("n2"), mistaken));
        _cluster.Start("n2", "--initial-cluster", _cluster.ListOf("n2"));

        await _cluster.UntilAsync("n1,n2", "doctor", "move its data directory away, run member add for it");
        _cluster.Kill("n2");
        Directory.Move(_cluster.DataOf("n2"), _cluster.PathOf("old"));
        await (settings is null ? Task.CompletedTask : File.WriteAllTextAsync(_cluster.FileOf("n2"), settings));
        Join("n2", await _cluster.SucceedAsync("n1", add));

        await _cluster.AssertKeysAndUsersAsync("n2");
        await _cluster.AwaitLogAsync("n1", "--max-txn-ops is \"500\" here, but \"128\" at member");
        var report = await _cluster.UntilAsync("n1", "doctor", "differ in --max-txn-ops");
        Read(report, "differ in --max-txn-ops: (500 at n1; 128 at n2|128 at n2; 500 at n1)");
    }

    [Fact]
    public async Task A_member_for_which_discovery_has_no_room_is_added()
    {
        await _cluster.BootstrapAsync(["n1"]);
        using var registry = await BothApisFixture.TestMember.StartNetcdAsync(_cluster.NewPath());
        await registry.PutAsync("/_etcd/registry/blue/_config/size", "1");
        await registry.PutAsync("/_etcd/registry/blue/members/a1", _cluster.ListOf("n1"));
        var add = await PrepareSecondAsync();
        _cluster.Set(
            "n2", "--initial-cluster=", "--initial-cluster-state", "--discovery-token=blue", $"--discovery-endpoints={registry.Url}");

        var state = await _cluster.ProvokeAsync("n2", @"cluster is full.*use 'member add' and (\S+) (\w+)");
        var members = ValueOf("initial-cluster", await _cluster.SucceedAsync("n1", add));
        _cluster.Set("n2", $"--initial-cluster={members}", string.Join('=', state), "--discovery-token", "--discovery-endpoints");
        _cluster.Start("n2");

        await _cluster.AssertKeysAndUsersAsync("n2");
    }

    [Theory]
    [InlineData(true, "Delete keys and compact, and the alarm clears", @"Run netcdctl (.*), and the alarm clears\.")]
    [InlineData(false, "Delete keys, compact, then run etcdctl alarm disarm", @"Run netcdctl (\w+ \w+) and netcdctl (alarm disarm)\.")]
    public async Task A_full_store_takes_writes_again(bool disarms, string logged, string steps)
    {
        await _cluster.BootstrapAsync(["n1"], "--quota-backend-bytes=1000000", $"--auto-disarm={(disarms ? "true" : "false")}");
        await _cluster.RepeatAsync(
            "n1", $"put large {new string('x', 300_000)}", api: "", put => put.Errors.Contains("space exceeded", StringComparison.Ordinal));
        var revision = Read(await _cluster.UntilAsync("n1", "get key -w json", "revision"), "\"revision\":(\\d+)")[0];

        await _cluster.AwaitLogAsync("n1", $"Old revisions fill the store: give the netcd members --compact-near-quota 1000.* {logged}");
        var report = await _cluster.UntilAsync("n1", "doctor", "NOSPACE");
        Assert.DoesNotContain("defrag", report, StringComparison.Ordinal);
        foreach (var command in Read(report, steps))
        {
            await _cluster.SucceedAsync("n1", command.Replace("REVISION", revision, StringComparison.Ordinal));
        }

        await _cluster.AssertKeysAndUsersAsync("n1");
        Assert.Contains("Old revisions fill the store: give the netcd members --compact-near-quota", report, StringComparison.Ordinal);
    }

    private static string ValueOf(string flag, string printed) =>
        Read(printed, $"ETCD_{flag.Replace('-', '_').ToUpperInvariant()}=\"(.*)\"")[0];

    private async Task AddSecondAsync()
    {
        Join("n2", await _cluster.SucceedAsync("n1", await PrepareSecondAsync()));
        var voter = $"{_cluster.UrlOf("n2")}, false";
        await Task.WhenAll(_cluster.UntilAsync("n1", "member list", voter), _cluster.UntilAsync("n2", "member list", voter));
    }

    /// <summary>Returns the command that adds n2. With files, it copies the setting of the backup, as it is told.</summary>
    private async Task<string> PrepareSecondAsync()
    {
        if (!_cluster.HasFiles)
        {
            return $"member add n2 --peer-urls {_cluster.PeerUrlOf("n2")}";
        }

        var result = await _cluster.CertAsync(["add-member", "n2"], ["n1", "n2"], ["n2"]);
        var note = Read(result.Errors, @"other members have: ([\w-]+).*Copy them from (\S+)");
        await File.AppendAllLinesAsync(
            _cluster.FileOf("n2"), File.ReadLines(note[1]).Where(line => line.StartsWith(note[0], StringComparison.Ordinal)));
        return Read(result.Output, "must know it: netcdctl (.*)")[0];
    }

    private void Join(string name, string printed) => _cluster.Start(
        name, "--initial-cluster", ValueOf("initial-cluster", printed),
        "--initial-cluster-state", ValueOf("initial-cluster-state", printed));
}

public sealed class CertificateRootAdviceTests() : AdviceTests(AdviceSetup.CertificateRoot);

[Trait("Tier", "Release")]
public sealed class FlagsAdviceTests() : AdviceTests(AdviceSetup.Flags);

[Trait("Tier", "Release")]
public sealed class SettingsFileAdviceTests() : AdviceTests(AdviceSetup.SettingsFile);
