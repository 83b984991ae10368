using System.Text.Json;
using Netcd.Client.Members;
using Netcd.Ctl.Tools.Diagnosis;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Diagnosis;

/// <summary>Tests <c>doctor --production</c>.</summary>
public sealed class ProductionTests
{
    private static readonly ServerProgram Server = ServerProgram.Netcd(typeof(ProductionTests).Assembly);

    [Theory]
    [InlineData("a b c", "Good Production: 3 voters have different peer hosts")]
    [InlineData("a b c learner", "Good Production: 3 voters have different peer hosts")]
    [InlineData("a b learner", "Fault Production: the number of voters is 2")]
    [InlineData("a b c d", "Fault Production: the number of voters is 4")]
    [InlineData("a b b", "Fault Production: some voters have the same peer host")]
    [InlineData("a 127.0.0.1 127.0.0.2", "Fault Production: some voters have the same peer host")]
    public void Voters_are_counted_by_their_hosts(string hosts, string expected)
    {
        var finding = ProductionDiagnosis.Check(SilentMembers(hosts), isGuestRevoked: null).First();

        Assert.Equal(expected, $"{finding.Level} {finding.Text}");
    }

    [Fact]
    public void What_no_member_has_told_is_a_fault() => Assert.All(
        ProductionDiagnosis.Check(SilentMembers("a b c"), isGuestRevoked: null).Skip(2).SkipLast(1),
        static finding => Assert.StartsWith("Fault Production: not checked at a, b, c: ", $"{finding.Level} {finding.Text}"));

    [Fact]
    [Trait("Tier", "Integration")]
    public async Task A_member_with_the_defaults_meets_no_item_and_is_healthy_without_the_flag()
    {
        using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(Server, members: 1));
        await cluster.WaitUntilPublishedAsync();
        var url = cluster.Members[0].Options.ClientUrl;

        var plain = await Netcdctl.RunAtAsync(url, "doctor");
        var strict = await Netcdctl.RunAtAsync(url, "--output", "json", "doctor", "--production");

        Assert.Equal((0, 5), (plain.ExitCode, strict.ExitCode));
        Assert.DoesNotContain("Production", plain.Output, StringComparison.Ordinal);
        Assert.Equal("fault fault fault fault fault fault fault ok", LevelsOf(strict.Output));
    }

    [Fact]
    [Trait("Tier", "Integration")]
    public async Task A_member_that_follows_the_advice_meets_each_item_but_the_voters()
    {
        using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(Server, members: 1) with
        {
            CertificatesBy = NetcdctlProcess.Program,
            HasUsers = true,
            UsesV2 = false,
            BackupUrl = "backup",
            ExtraFlags = ["--bcrypt-cost=4", "--enable-v2=false", "--auto-compaction-retention=1h"],
        });
        var (certificate, key) = cluster.Certificates!.FilesOf("root");

        var result = await Netcdctl.RunAtAsync(
            cluster.Members[0].Options.ClientUrl, "--cacert", cluster.Certificates.ClientAuthorityFile, "--cert", certificate, "--key", key,
            "--output", "json", "doctor", "--production");

        Assert.Equal("fault ok ok ok ok ok ok ok", LevelsOf(result.Output));
    }

    [Fact]
    [Trait("Tier", "Integration")]
    public async Task The_mark_of_a_restore_does_not_prove_that_a_client_compacts()
    {
        using var folder = new TemporaryDirectory();
        var (options, file) = (new ServerOptions { DataDir = folder.Child("old") }, folder.Child("snapshot"));
        using (await ServerProcess.StartAsync(Server, options))
        {
            await Netcdctl.RunAtAsync(options.ClientUrl, "snapshot", "save", file);
        }

        options = options with { DataDir = folder.Child("restored") };
        await Netcdctl.RunAtAsync(
            options.ClientUrl, "snapshot", "restore", file, "--data-dir", options.DataDir, "--bump-revision=1000", "--mark-compacted",
            "--name=n1", $"--initial-cluster=n1={options.PeerUrl}", $"--initial-advertise-peer-urls={options.PeerUrl}");
        using var server = await ServerProcess.StartAsync(Server, options);

        var before = await LevelAsync();
        await Netcdctl.RunAtAsync(options.ClientUrl, "put", "key", "value");
        await Netcdctl.RunAtAsync(options.ClientUrl, "compaction", "--physical", "1002");

        Assert.Equal(("warning", "ok"), (before, await LevelAsync()));

        async Task<string> LevelAsync() =>
            LevelsOf((await Netcdctl.RunAtAsync(options.ClientUrl, "--output", "json", "doctor", "--production")).Output).Split(' ')[6];
    }

    [Theory]
    [InlineData(true, false, "ok")]
    [InlineData(false, false, "fault")] // The system's CAs would count.
    [InlineData(true, true, "fault")]
    [Trait("Tier", "Integration")]
    public async Task Peers_are_fine_only_with_a_CA_and_TLS_at_every_listener(bool hasCa, bool hasPlainListener, string level)
    {
        using var files = new CertificateFolder();
        var options = new ServerOptions { DataDir = files.Child("data") };
        var peer = $"https://127.0.0.1:{FreePorts.Take()}";
        string[] flags =
        [
            $"--listen-peer-urls={peer}{(hasPlainListener ? $",{options.PeerUrl}" : "")}", $"--initial-advertise-peer-urls={peer}",
            $"--initial-cluster=n1={peer}", $"--peer-cert-file={files.Good.CertFile}", $"--peer-key-file={files.Good.KeyFile}",
            "--peer-client-cert-auth", $"--peer-trusted-ca-file={files.Authority.File}",
        ];
        using (var first = await ServerProcess.StartAsync(Server, options with { Extra = flags })) // A new cluster needs the CA.
        {
            await first.StopAsync();
        }

        using var server = await ServerProcess.StartAsync(Server, options with { Extra = hasCa ? flags : flags[..^1] });

        var result = await Netcdctl.RunAtAsync(options.ClientUrl, "--output", "json", "doctor", "--production");

        Assert.Equal(level, LevelsOf(result.Output).Split(' ')[2]);
    }

    [Fact]
    [Trait("Tier", "Integration")]
    public async Task V2_authentication_is_fine_only_once_the_guest_has_lost_its_rights()
    {
        using var cluster = await ProcessCluster.StartAsync(
            ProcessClusterOptions.Of(Server, members: 1) with { ExtraFlags = ["--bcrypt-cost=4"] });
        await cluster.WaitUntilPublishedAsync();
        var url = cluster.Members[0].Options.ClientUrl;
        await Netcdctl.RunV2AtAsync(url, "user", "add", "root:secret");
        await Netcdctl.RunAtAsync(url, "auth", "enable");

        Assert.Equal("fault", await LevelAsync("--username", "root:secret"));
        await Netcdctl.RunAtAsync(url, "--username", "root:secret", "role", "revoke", "guest", "--path", "/*", "--readwrite");

        Assert.Equal(("fault", "ok"), (await LevelAsync(), await LevelAsync("--username", "root:secret")));

        async Task<string> LevelAsync(params string[] login) =>
            LevelsOf((await Netcdctl.RunAtAsync(url, [.. login, "--output", "json", "doctor", "--production"])).Output).Split(' ')[4];
    }

    private static ExaminedMember[] SilentMembers(string hosts) =>
    [
        .. hosts.Split(' ').Select(static host => new ExaminedMember(
            new ClusterMember(host, host, [$"https://{host}:2380"], [$"https://{host}:2379"]), IsVoter: host != "learner", Probe: null)),
    ];

    private static string LevelsOf(string output)
    {
        using var json = JsonDocument.Parse(output);
        return string.Join(
            ' ',
            from finding in json.RootElement.GetProperty("findings").EnumerateArray()
            where $"{finding.GetProperty("text")}".StartsWith("Production", StringComparison.Ordinal)
            select finding.GetProperty("level"));
    }
}
