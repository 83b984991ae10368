using Google.Protobuf;
using Netcd.Client.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tests.Archive;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Network;
using Netcd.TestKit.Processes;

using TestMember = Netcd.Ctl.Tests.BothApisFixture.TestMember;

namespace Netcd.Ctl.Tests.Undo;

/// <summary>Tests <c>undo</c> of keys from a continuous backup, with real servers.</summary>
[Trait("Tier", "Integration")]
public sealed class UndoCommandTests : ContinuousBackupTest
{
    [Fact]
    public async Task An_undo_leaves_alone_what_changes_during_its_replay_or_its_writes()
    {
        Backup = ["--backup-url", $"s3://{S3Mock.Bucket}"];
        using var member = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("data") });
        await WaitForAsync("1 base");
        foreach (var (value, key) in from value in (string[])["old", "wrong"] from key in "abc" select (value, key))
        {
            await member.V2.Keys.SetAsync($"/k/{key}", value);
            await member.PutAsync($"k/{key}", value);
        }

        await WaitForAsync("(revision 7,");
        foreach (var api in (string[])["v2", "v3"])
        {
            S3.BeforeRead = key =>
            {
                if (key.StartsWith("parts/", StringComparison.Ordinal))
                {
                    S3.BeforeRead = null;
                    var v2 = member.V2.Keys;
                    Task.WaitAll(api == "v2"
                        ? [v2.SetAsync("/k/a", "new"), v2.DeleteAsync("/k/b"), v2.SetAsync("/k/d", "new")]
                        : [member.PutAsync("k/a", "new"), DeleteAsync("k/b"), member.PutAsync("k/d", "new")]);
                }
            };

            var result = await RunAsync("--endpoints", member.Url, "undo", "k", "--api", api, "--revision", "4");

            Assert.True(result.ExitCode == 4 && result.Errors.Contains("3 keys changed", StringComparison.Ordinal), result.ToString());
        }

        var nodes = (await member.V2.Keys.GetAsync("/k", new ReadOptions { Sorted = true })).Node.Nodes;
        Assert.Equal("/k/a=new /k/c=old /k/d=new", string.Join(' ', nodes.Select(static node => $"{node.Key}={node.Value}")));
        Assert.Equal("a=new c=old d=new", await member.ListAsync("k/"));

        await Task.WhenAll(Enumerable.Range(10, 60).Select(number => member.PutAsync($"m{number}", "new")));

        // The first line of output comes after the read, and between two transactions.
        using var output = new InterruptedWriter(() => member.PutAsync("m69", "meanwhile").Wait());
        using var errors = new StringWriter();
        using var console = new Terminal(Stream.Null, output, errors);
        var exitCode = await Program.RunAsync(
            "netcdctl", ["--endpoints", member.Url, .. Netcdctl.TimeoutFlags, "undo", "m", "--revision=1", "--api=3", "--yes", .. Backup],
            console, S3.Variables);

        Assert.Equal((4, "69=meanwhile"), (exitCode, await member.ListAsync("m")));
        Assert.Contains("! m69: changed meanwhile", output.ToString(), StringComparison.Ordinal);

        Task DeleteAsync(string key) => member.V3.Keys.DeleteAsync(new DeleteRangeRequest { Key = ByteString.CopyFromUtf8(key) });
    }

    [Fact]
    public async Task An_undo_puts_back_TTLs_and_leases_and_goes_on_after_a_value_that_is_too_large()
    {
        Backup = ["--backup-url", Folder.Child("backup")];
        using var member = await StartAsync(
            NetcdProgram, new ServerOptions { DataDir = Folder.Child("data"), Extra = ["--max-request-bytes=4096"] });
        await WaitForAsync("1 base");
        var (v2, day) = (member.V2.Keys, new WriteOptions { TimeToLive = TimeSpan.FromDays(1) });
        var (lives, ends) = (await GrantAsync(86_400), await GrantAsync(86_400));
        await v2.SetDirectoryAsync("/k/day", day);
        await v2.SetAsync("/k/dir/key", "1");
        await v2.SetAsync("/k/same", "1", day);
        await v2.SetAsync("/k/ttl", "1", day);
        using (var http = new HttpClient())
        using (var unescaped = new StringContent($"value={new string('/', 3_500_000)}", null, "application/x-www-form-urlencoded"))
        {
            (await http.PutAsync(new Uri($"{member.Url}/v2/keys/k/large"), unescaped)).EnsureSuccessStatusCode();
        }

        await member.PutAsync("k/ends", "1", ends);
        await member.PutAsync("k/large", new string('x', 4060));
        await member.PutAsync("k/lives", "1", lives); // Revision 4.
        var hour = new WriteOptions { PreviousExists = true, TimeToLive = TimeSpan.FromHours(1) };
        await Task.WhenAll(
            v2.SetDirectoryAsync("/k/day", hour), v2.SetDirectoryAsync("/k/dir", hour), v2.SetAsync("/k/ttl", "1", hour),
            v2.DeleteAsync("/k/large"), member.V3.Leases.RevokeAsync(new LeaseRevokeRequest { ID = ends }), member.DeleteAsync("k/large"));
        await member.PutAsync("k/ends", "1");
        await member.PutAsync("k/lives", "1");
        await WaitForAsync("(revision 8,");

        string[] undo = ["--endpoints", member.Url, "undo", "k", "--revision", "4", "--api"];
        Assert.Contains("~ /k/dir/: its TTL or lease\n", await SucceedAsync([.. undo, "v2", "-n"]), StringComparison.Ordinal);
        await ExpectAsync("v2", "~ /k/day/\n~ /k/dir/\n! /k/large: too large for a request, and left alone\n~ /k/ttl\n3 keys put");
        await ExpectAsync("v3", "~ k/ends\n! k/large: too large for a request, and left alone\n~ k/lives\n2 keys put");
        await ExpectAsync("v2", "! /k/large: too large for a request, and left alone\n0 keys put");
        await ExpectAsync("v3", "! k/large: too large for a request, and left alone\n0 keys put");

        var nodes = (await v2.GetAsync("/k", new ReadOptions { Sorted = true })).Node.Nodes;
        Assert.Equal([24, 0, 24, 24], nodes.Select(static node => Math.Round(node.TimeToLive?.TotalHours ?? 0)));
        Assert.Equal(lives, (await member.V3.Keys.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("k/lives") })).Kvs[0].Lease);

        async Task<long> GrantAsync(long ttl) => (await member.V3.Leases.GrantAsync(new LeaseGrantRequest { TTL = ttl })).ID;

        async Task ExpectAsync(string api, string output)
        {
            var result = await RunAsync([.. undo, api]);
            Assert.True(
                result.ExitCode == 4 && result.Output.StartsWith(output, StringComparison.Ordinal)
                    && result.Errors.Contains("1 key did not fit", StringComparison.Ordinal),
                result.ToString());
        }
    }

    [Fact]
    public async Task An_undo_renews_the_leases_that_it_grants_and_replaces_one_that_ends()
    {
        Backup = ["--backup-url", Folder.Child("backup")];
        using var member = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("data") });
        await WaitForAsync("1 base");
        var leases = member.V3.Leases;
        var ended = (await leases.GrantAsync(new LeaseGrantRequest { TTL = 600 })).ID;
        var ending = (await leases.GrantAsync(new LeaseGrantRequest { TTL = 900 })).ID;
        await member.PutAsync("k/a", "1", ended);
        await Task.WhenAll(Enumerable.Range(10, 60).Select(number => member.PutAsync($"k/m{number}", "1", ending))); // Revision 62.
        await leases.RevokeAsync(new LeaseRevokeRequest { ID = ended });
        await Task.WhenAll(Enumerable.Range(10, 60).Select(number => member.DeleteAsync($"k/m{number}")));
        await WaitForAsync("(revision 123,");

        // The first line of output comes between two transactions.
        using var output = new InterruptedWriter(() => leases.RevokeAsync(new LeaseRevokeRequest { ID = ending }).Wait());
        using var errors = new StringWriter();
        using var console = new Terminal(Stream.Null, output, errors);
        var exitCode = await Program.RunAsync(
            "netcdctl", ["--endpoints", member.Url, .. Netcdctl.TimeoutFlags, "undo", "k/", "--revision", "62", .. Backup], console,
            S3.Variables);

        Assert.True(exitCode == 0, $"{output}{errors}");
        Assert.Equal(("=1*", "=1*"), (await member.ListAsync("k/a"), await member.ListAsync("k/m69")));
        using var http = new HttpClient();
        Assert.Matches("\netcd_debugging_lease_renewed_total [1-9]", await http.GetStringAsync(new Uri($"{member.Url}/metrics")));
    }

    [Fact]
    public async Task An_undo_writes_into_a_restored_cluster_and_into_another_only_if_asked()
    {
        using var former = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("former") });
        await former.PutAsync("k", "own");
        await former.Server.KillAsync();
        await SucceedAsync(
            "restore", "--data-dir", Folder.Child("former"), "--output-dir", Folder.Path, "--bump-revision=2000000000",
            "--mark-compacted");
        using var other = await StartAsync(NetcdProgram, new ServerOptions { Name = "default", DataDir = Folder.Child("default") });
        Backup = ["--backup-url", Folder.Child("backup")];
        using var member = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("data") });
        await member.V2.Keys.SetAsync("/k", "saved");
        await member.PutAsync("stays", "1");
        await member.PutAsync("k", "saved");
        await WaitForAsync("(revision 3,");
        var options = new ServerOptions { DataDir = Folder.Child("new/n1") };
        await SucceedAsync("restore", "--output-dir", Folder.Child("new"), "--initial-cluster", $"n1={options.PeerUrl}");
        using var restored = new TestMember(await ServerProcess.StartAsync(NetcdProgram, options));
        await restored.DeleteAsync("k");
        await restored.V3.Keys.CompactAsync(new CompactionRequest { Revision = (await restored.PutAsync("later", "1")).Header.Revision });

        foreach (var api in (string[])["v2", "v3"])
        {
            string[] undo = ["undo", "k", "--revision", "3", "--api", api];
            Assert.Contains("add --other-cluster", (await RunAsync(["--endpoints", other.Url, .. undo])).Errors, StringComparison.Ordinal);
            Assert.Equal("k=own", await other.ListAsync(""));
            Assert.Contains(
                "1 key put", await SucceedAsync(["--endpoints", other.Url, .. undo, "--other-cluster"]), StringComparison.Ordinal);
            await SucceedAsync(["--endpoints", restored.Url, .. undo]);
        }

        Assert.Equal("=saved", await restored.ListAsync("k"));
        await restored.V2.Keys.DeleteAsync("/k"); // No key is left to compare.
        await SucceedAsync("--endpoints", restored.Url, "undo", "k", "--revision", "3", "--api", "v2");
    }

    [Fact]
    public async Task An_undo_brings_a_cluster_up_to_date_that_was_restored_from_a_snapshot_file()
    {
        Backup = ["--backup-url", Folder.Child("backup")];
        using var member = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("data") });
        await member.V2.Keys.SetAsync("/a", "saved");
        await Task.WhenAll("abc".Select(key => member.PutAsync($"{key}", "nightly")));
        await EtcdctlV3.TryRunAsync(member.Url, ["snapshot", "save", Folder.Child("saved.db")]);
        await member.PutAsync("a", "later");
        await WaitForAsync("(revision 5,");
        var options = new ServerOptions { DataDir = Folder.Child("new/n1") };
        await Netcdctl.RunAtAsync(
            member.Url, "restore", "--snapshot", Folder.Child("saved.db"), "--output-dir", Folder.Child("new"),
            "--initial-cluster", $"n1={options.PeerUrl}");
        using var restored = new TestMember(await ServerProcess.StartAsync(NetcdProgram, options));
        await restored.PutAsync("own", "1");

        await SucceedAsync("--endpoints", restored.Url, "undo", "a", "--revision", "5", "--api", "v2");
        await SucceedAsync("--endpoints", restored.Url, "undo", "a", "--revision", "5", "--api", "v3");

        Assert.Equal("=later", await restored.ListAsync("a"));
        Assert.Equal("saved", (await restored.V2.Keys.GetAsync("/a")).Node.Value);
    }

    [Fact]
    public async Task An_undo_that_does_not_fit_does_not_begin_and_finishes_after_a_compaction()
    {
        Backup = ["--backup-url", Folder.Child("backup")];
        await File.WriteAllTextAsync(Folder.Child("limits"), "prefix /k/ bytes=700000\nprefix /v2/ keys=1");
        using var member = await StartAsync(
            NetcdProgram, new() { DataDir = Folder.Child("data"), Extra = ["--client-limits-file", Folder.Child("limits")] });
        await member.V2.Keys.SetAsync("/v2/a", "1");
        await Task.WhenAll("ab".Select(key => member.PutAsync($"/k/{key}", new string('x', 200_000))));
        await WaitForAsync("(revision 3,");
        await Task.WhenAll(member.DeleteAsync("/k/a"), member.DeleteAsync("/k/b"), member.V2.Keys.DeleteAsync("/v2/a"));
        await member.V2.Keys.SetAsync("/v2/b", "1");
        string[] undo = ["--endpoints", member.Url, "--api", "3", "undo", "--revision", "3"];

        Assert.Contains("prefix /v2/ has room for 0", (await RunAsync([.. undo, "/v2", "--api", "v2"])).Errors, StringComparison.Ordinal);
        Assert.Contains("prefix /k/ has room for 299", (await RunAsync([.. undo, "/k/"])).Errors, StringComparison.Ordinal);
        Assert.Equal("", await member.ListAsync(""));

        await member.V3.Keys.CompactAsync(new CompactionRequest { Revision = 5 });
        Assert.Contains("2 keys put back", await SucceedAsync([.. undo, "/k/"]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1000", "prefix app/ has room for")]
    [InlineData("1", "2 keys put back")]
    public async Task An_undo_without_root_sees_its_quota_and_what_a_compaction_would_free(string kept, string result)
    {
        Backup = ["--backup-url", Folder.Child("backup")];
        await File.WriteAllTextAsync(Folder.Child("limits"), "prefix app/ bytes=700000");
        string[] flags = ["--client-limits-file", Folder.Child("limits"), "--compact-near-quota", kept, "--bcrypt-cost=4"];
        using var member = await StartAsync(NetcdProgram, new() { DataDir = Folder.Child("data"), Extra = flags });
        await Task.WhenAll("ab".Select(key => member.PutAsync($"app/{key}", new string('x', 200_000))));
        await WaitForAsync("(revision 3,");
        await Task.WhenAll("ab".Select(key => member.PutAsync($"app/{key}", "wrong")));
        await member.Server.AddUserAsync("app", password: "secret", role: "app");
        await member.Server.CallAsync("auth/role/grant", V3Gateway.Permission("app", "app/", "app0"));
        await member.Server.EnableRootAsync(password: "root");

        var undo = await RunAsync("--endpoints", member.Url, "--username", "app:secret", "undo", "app/", "--revision", "3");

        Assert.Contains(result, undo.Output + undo.Errors, StringComparison.Ordinal);
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String("app:secret"u8));
        using var wider = await http.GetAsync(new Uri($"{member.Url}/netcd/usage?prefix=app"));
        Assert.Equal(401, (int)wider.StatusCode);
    }

    [Theory]
    [InlineData("v2")]
    [InlineData("v3")]
    public async Task An_undo_to_a_time_that_a_stopped_backup_lacks_is_refused(string api)
    {
        Backup = ["--backup-url", Folder.Child("backup")];
        using var member = await StartAsync(NetcdProgram, new ServerOptions { DataDir = Folder.Child("data") });
        await member.V2.Keys.SetAsync("/k", "old");
        await member.PutAsync("k", "old");
        await WaitForAsync("(revision 2,");
        var copy = Folder.Child("stopped");
        await ChildProcess.RunAsync(Installed.Find("cp"), ["-r", Backup[1], copy], new Dictionary<string, string>());
        Backup = ["--backup-url", copy];
        string[] undo = ["--endpoints", member.Url, "undo", "k", "--api", api, "--at", "0s", .. Backup];
        Assert.Equal(0, (await Netcdctl.RunLaterAsync(undo)).ExitCode);
        await member.V2.Keys.SetAsync("/k", "new");
        await member.PutAsync("k", "new");

        var result = await Netcdctl.RunLaterAsync(undo);

        Assert.True(result.ExitCode == 1 && result.Errors.Contains("has later writes", StringComparison.Ordinal), result.ToString());
    }

    [Fact]
    public async Task An_exact_undo_leaves_longer_keys_alone_and_all_writers_fit_a_low_limit_on_operations()
    {
        Backup = ["--backup-url", Folder.Child("backup")];
        using var member = await StartAsync(NetcdProgram, new() { DataDir = Folder.Child("data"), Extra = ["--max-txn-ops", "4"] });
        await WaitForAsync("1 base");
        await member.V2.Keys.SetAsync("/prod/a", "old");
        await member.PutAsync("prod", "old");
        await Task.WhenAll(Enumerable.Range(0, 10).Select(number => member.PutAsync($"prod/{number}", "new")));
        await member.DeleteAsync("prod");
        await WaitForAsync("(revision 13,");
        string[] undo = ["--endpoints", member.Url, "--api", "3", "undo", "prod", "--revision", "2"];

        Assert.Contains("add --exact", (await RunAsync([.. undo, "--dry-run"])).Errors, StringComparison.Ordinal);
        Assert.Contains("is a directory", (await RunAsync([.. undo, "--exact", "--api", "v2"])).Errors, StringComparison.Ordinal);
        Assert.StartsWith("+ prod\n1 key put back", await SucceedAsync([.. undo, "--exact"]), StringComparison.Ordinal);
        Assert.Equal(11, (await member.RangeAsync("prod")).Count);

        var copied = await member.RunAsync("copy", "--api", "3", "--once", "--to", member.Url, "--to-key", "copy", "prod/");
        Assert.True((await member.RangeAsync("copy/")).Count == 10, copied.ToString());
        await SucceedAsync(undo);
        Assert.Equal("=old", await member.ListAsync("prod"));
    }

    [Theory]
    [InlineData("undo key", "give the point in time")]
    [InlineData("undo /registry/ --at 1h --namespace=", "takes one name")]
    [InlineData("undo /registry/ --namespace a,b", "takes one name")]
    [InlineData("undo /registry/ --namespace a --exact", "cannot be combined")]
    [InlineData("undo /registry/ --namespace a --namespace b", "more than once")]
    [InlineData("undo /registry/ --at 1h --only deployments/web", "--only needs --namespace")]
    [InlineData("undo /registry/ --namespace a --only web/", "a kind and a name")]
    [InlineData("undo key --snapshot file", "cannot be combined")]
    [InlineData("undo /app --api v2 --at 1h --allow-conflicts", "cannot be combined with --api v2")]
    public Task A_mistake_is_named(string command, string message) => AssertRefusedAsync(command, message);
}
