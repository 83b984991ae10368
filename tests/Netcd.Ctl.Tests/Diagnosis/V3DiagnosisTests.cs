using System.Text.Json;
using System.Text.RegularExpressions;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Diagnosis;
using Netcd.Ctl.Tools.Recovery;
using Netcd.SharedSource.Probes;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using static Netcd.Ctl.Tests.BothApisFixture;

namespace Netcd.Ctl.Tests.Diagnosis;

/// <summary>Tests what <c>doctor</c>, <c>top</c>, <c>bench</c> and <c>du</c> report about v3, at a netcd and an etcd.</summary>
[Trait("Tier", "Integration")]
public sealed class V3DiagnosisTests(BothApisFixture members) : IClassFixture<BothApisFixture>, IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("netcd")]
    [InlineData("etcd")]
    public async Task Top_counts_what_bench_does_and_bench_leaves_no_key(string server)
    {
        var member = MemberOf(server);
        using var top = NetcdctlProcess.Start("--endpoints", member.Url, "--output", "json", "top", "--interval", "1");
        await Poll.UntilAsync("top has a sample", () => top.Output.Contains("\"state\":\"leader\"", StringComparison.Ordinal));

        var bench = await member.RunAsync("bench", "--api", "3", "--seconds", "1", "--clients", "1", "--size", "1");

        Assert.Matches(@"^writes +\d+ a second.*\nreads +.*\nquorum reads +", bench.Output);
        Assert.Empty(await member.RangeAsync("/netcdctl-bench"));
        await Poll.UntilAsync("top shows both", () => Regex.IsMatch(
            top.Output, "(?s)\"v3WritesPerSecond\":(0\\.)?[1-9].*\"v3ReadsPerSecond\":(0\\.)?[1-9]")); // A cold bench may manage one write.
        Assert.Equal(server == "netcd", top.Output.Contains("\"writesPerSecond\"", StringComparison.Ordinal));
        Assert.Equal(server == "netcd", Regex.IsMatch(
            top.Output, "\"address 127.0.0.1\"[^}]*\"requestsPerSecond\":(0\\.)?[1-9][^}]*/netcdctl-bench"));
    }

    [Theory]
    [InlineData("requests", "busy")]
    [InlineData("bytes", "large")]
    [InlineData("watches", "watcher")]
    public void Top_orders_the_clients_by_the_chosen_column(string order, string first)
    {
        ClientRow[] rows = [Row("watcher", requests: 1, bytes: 1, watches: 500), Row("busy", 900, 900, 0), Row("large", 2, 90_000, 0)];

        Assert.Equal(first, ClientRow.Sort(rows, order).First().Now.Name);

        static ClientRow Row(string name, long requests, long bytes, int watches) =>
            new("a", Before: null, new(name, []) { Requests = requests, Bytes = bytes, Watches = watches }, Seconds: 1);
    }

    [Theory]
    [InlineData("netcd")]
    [InlineData("etcd")]
    public async Task Du_counts_old_revisions_alike_live_and_in_a_snapshot(string server)
    {
        var (member, file) = (MemberOf(server), _directory.Child("snapshot.db"));
        await member.PutAsync("/du/big/a", "compacted");
        var compacted = (await member.PutAsync("/du/big/a", "12345")).Header.Revision;
        await member.V3.Keys.CompactAsync(new CompactionRequest { Revision = compacted, Physical = true });
        await member.PutAsync("/du/big/a", "1");
        await member.PutAsync("/du/big/gone", "123");
        await member.DeleteAsync("/du/big/gone");
        await member.PutAsync("/du/\u001b", "1");
        await member.PutAsync("/elsewhere", "1");
        await members.Netcd.V2.Keys.SetAsync("/du/v2/k", "12");
        await EtcdctlV3.RunAsync(member.Server.Options, "snapshot", "save", file);

        var live = await member.RunAsync("du", "/du");
        var stored = await member.RunAsync("du", "/du", "--snapshot", file);
        var json = await member.RunAsync("--output", "json", "du", "/du/", "--limit", "1");

        string[] v2 = server == "netcd" ? ["v2 1 10 0 0 /du/v2/", "v2 1 10 0 0 (total)"] : [];
        string[] v3 = ["v3 1 10 3 41 /du/big/", "v3 1 6 0 0 /du/\\x1b", "v3 2 16 3 41 (total)"];
        Assert.Equal([.. v2, .. v3], RowsOf(live.Output));
        Assert.Equal(v3, RowsOf(stored.Output));
        using var last = JsonDocument.Parse(json.Output.TrimEnd().Split('\n')[^1]);
        Assert.Equal((2, 1), (last.RootElement.GetProperty("keys").GetInt32(), last.RootElement.GetProperty("prefixes").GetArrayLength()));
        Assert.Equal(1, (await member.RunAsync("du", "--snapshot", _directory.Path)).ExitCode);

        static IEnumerable<string> RowsOf(string table) =>
            table.TrimEnd().Split('\n').Skip(1).Select(row => string.Join(' ', row.Split(' ', StringSplitOptions.RemoveEmptyEntries)));
    }

    [Theory]
    [InlineData("netcd")]
    [InlineData("etcd")]
    public async Task Doctor_reports_open_keys_the_quota_alarms_and_a_missing_login(string server)
    {
        using var member = await TestMember.StartAsync(
            MemberOf(server).Server.Program, _directory.Path,
            "--quota-backend-bytes=1000000", "--backend-batch-limit=1", "--bcrypt-cost=4");
        var healthy = await member.RunAsync("doctor");
        Assert.Contains("v3 has 0 keys at revision 1, open to every client", healthy.Output, StringComparison.Ordinal);
        Assert.Equal(0, healthy.ExitCode);

        await member.PutAsync("large", new string('x', 850_000));
        await member.Server.EnableRootAsync("p");
        using var root = new Client.V3.NetcdV3Client(member.V3.Options with { UserName = "root", Password = "p" });
        await root.Maintenance.AlarmAsync(
            new() { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = AlarmType.Corrupt, MemberID = 7 });
        var sick = await member.RunAsync("--username", "root:p", "doctor");

        Assert.Equal(5, sick.ExitCode);
        Assert.Matches(
            @"(?s)uses \d+ % of its v3 quota of 1 MB.*v3 keys require a login.*The alarm CORRUPT stands for member 7", sick.Output);
        Assert.Equal(server == "etcd", sick.Output.Contains("netcdctl defrag", StringComparison.Ordinal));
        Assert.DoesNotMatch("compact-near-quota|recover", sick.Output); // A current key fills the store, and there is a leader.
        var anonymous = await member.RunAsync("doctor");
        Assert.Contains("--user", anonymous.Output + anonymous.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_says_to_disarm_an_alarm_that_was_raised_by_hand()
    {
        using var member = await TestMember.StartNetcdAsync(_directory.Path);
        await member.V3.Maintenance.AlarmAsync(new() { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = AlarmType.Nospace });

        Assert.Contains("REVISION and netcdctl alarm disarm", (await member.RunAsync("doctor")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task At_an_etcd_3_4_doctor_names_NOSPACE_and_du_serves_a_user_with_one_prefix()
    {
        using var member = await TestMember.StartAsync(ServerProgram.Etcd with { Arguments = [] }, _directory.Path);
        await member.PutAsync("app/k", "1");
        await member.PutAsync("app/k", "2");
        await member.V3.Maintenance.AlarmAsync(new() { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = AlarmType.Nospace });
        Assert.Matches("has the alarm NOSPACE.*\n.*defrag and netcdctl alarm disarm", (await member.RunAsync("doctor")).Output);
        foreach (var command in (string[])
        [
            "user add root:p", "user grant-role root root", "role add app", "role grant-permission --prefix app read app/", "user add al:p",
            "user grant-role al app", "auth enable",
        ])
        {
            await EtcdctlV3.RunAsync(member.Server.Options, command.Split(' '));
        }

        var (own, all) = (await member.RunAsync("--username", "al:p", "du", "app/"), await member.RunAsync("--username", "al:p", "du"));

        Assert.Matches("v3 +1 +6 +0 +0  app/k\n", own.Output);
        Assert.StartsWith("Note: Old v3 revisions are not counted", own.Errors, StringComparison.Ordinal);
        Assert.Equal((4, "The v3 keys are not counted: etcdserver: permission denied\n"), (all.ExitCode, all.Errors));
    }

    [Theory]
    [InlineData(false, "All members have the same v3 hash")]
    [InlineData(true, "The members have different v3 keys")]
    public async Task Doctor_compares_hashes(bool differs, string expected)
    {
        using var cluster = ProcessCluster.Create(ProcessClusterOptions.Of(members.Netcd.Server.Program, members: 2));
        var all = cluster.Members[0].Options.InitialCluster!;
        using var console = new Terminal(Stream.Null, TextWriter.Null, TextWriter.Null);
        foreach (var member in cluster.Members.Select(static member => member.Options))
        {
            var file = _directory.Child($"{member.Name}.db");
            using var origin = await TestMember.StartNetcdAsync(_directory.Child($"origin-{member.Name}"));
            await origin.PutAsync("k", differs ? member.Name : "same");
            await EtcdctlV3.RunAsync(origin.Server.Options, "snapshot", "save", file);
            await SnapshotRestore.RunAsync(
                new(file) { Name = member.Name, DataDir = member.DataDir, PeerUrls = member.PeerUrl, InitialCluster = all }, console);
        }

        await cluster.LaunchAsync();
        await cluster.WaitUntilPublishedAsync();

        var doctor = await Netcdctl.RunAtAsync(cluster.Members[1].Options.ClientUrl, "doctor");
        Assert.Contains(expected, doctor.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Doctor_logs_in_for_the_hashes_of_etcd_members()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            ProcessClusterOptions.Of(ServerProgram.Etcd, members: 2) with { HasUsers = true });

        var doctor = await Netcdctl.RunAtAsync(cluster.Members[0].Options.ClientUrl, "doctor", "--user", "root:root");

        Assert.Contains("All members have the same v3 hash", doctor.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(200_000, 0, 100, "it was never compacted")]
    [InlineData(900_000, 700_000, 100, "it is rarely compacted")]
    [InlineData(900_000, 850_000, 100, null)]
    [InlineData(200_000, 0, 150_000, null)]
    public void Doctor_reports_a_long_history(long revision, long compacted, long keys, string? expected)
    {
        var metrics = MemberHealthMetrics.Parse(
            $"etcd_debugging_mvcc_current_revision {revision}\netcd_debugging_mvcc_compact_revision {compacted}\n"
            + $"etcd_debugging_mvcc_keys_total {keys}\n");

        Assert.Equal(expected, V3Diagnosis.CheckCompaction(metrics).SingleOrDefault()?.Text.Split("because ")[1]);
    }

    [Theory]
    [InlineData(true, 0, true)]
    [InlineData(true, 1, false)]
    [InlineData(false, 0, false)]
    public void Different_hashes_prove_nothing_only_if_no_member_has_a_key_and_one_is_an_etcd(bool isEtcd, int keys, bool expected)
    {
        var netcd = ProbeOf(keys: 0) with { Netcd = new("1.0.0", "abc", servesV3: true, isV3AuthEnabled: false) };

        Assert.Equal(expected, V3Diagnosis.IsEmptyBesideEtcd([netcd, ProbeOf(keys) with { Netcd = isEtcd ? null : netcd.Netcd }]));

        static MemberProbeResult ProbeOf(int keys) => new(
            new Uri("http://127.0.0.1:1"), new("3.5.30", "3.5.0"), IsHealthy: true, HasSpaceAlarm: false, ClockSkew: null,
            MemberHealthMetrics.Parse($"etcd_debugging_mvcc_keys_total {keys}\n"));
    }

    [Fact]
    public void Doctor_names_the_risks_of_a_mixed_cluster_and_of_no_other()
    {
        var etcd = new MemberProbeResult(
            new Uri("http://127.0.0.1:1"), new("3.7.1", "3.7.0"), IsHealthy: true, HasSpaceAlarm: false, ClockSkew: null, new())
        { IsProgramKnown = true };
        var netcd = etcd with { Netcd = new("1.0.0", "abc", servesV3: true, isV3AuthEnabled: true) };

        Assert.Contains(MixedClusterDiagnosis.Check([etcd, netcd]), static one => one.Text.Contains("lowers", StringComparison.Ordinal));
        Assert.Empty(MixedClusterDiagnosis.Check([netcd, netcd]).Concat(MixedClusterDiagnosis.Check([etcd, etcd])));
    }

    private TestMember MemberOf(string server) => server == "netcd" ? members.Netcd : members.Etcd;
}
