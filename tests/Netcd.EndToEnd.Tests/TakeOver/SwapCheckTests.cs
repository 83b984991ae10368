using System.Security.Cryptography;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.TakeOver;

/// <summary><c>netcd check</c> beside real etcds.</summary>
public sealed class SwapCheckTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public Task A_running_cluster_of_etcd_34_is_checked() => CheckClusterAsync(TestServers.Etcd, "3.4");

    [Fact]
    public Task A_running_cluster_of_etcd_35_is_checked() => CheckClusterAsync(ServerProgram.Etcd35, "3.5");

    [Fact]
    public async Task A_stopped_member_is_not_changed_and_each_problem_has_its_exit_code()
    {
        var options = new ServerOptions { DataDir = _folder.Child("data") };
        using (var etcd = await ServerProcess.StartAsync(TestServers.Etcd, options))
        {
            await PutAsync(etcd);
            await etcd.StopAsync();
        }

        var before = Fingerprint();

        AssertReport(await CheckAsync(options), 0, "with 1 v3 revisions", "it seems stopped", "netcd serves the v2 API by default");
        AssertReport(await CheckAsync(options, "--enable-v2", "--logger=zap"), 0, "ok       every flag acts");
        AssertReport(await CheckAsync(options, "--enable-pprof"), 0, "warning  flag \"--enable-pprof\" has no effect");
        AssertReport(await CheckAsync(options, "--experimental-enable-v2v3=p", "--enable-pprof"), 1, "STOP     --experimental", "pprof");
        AssertReport(await CheckAsync(options, "--bogus"), 2, "STOP     flag provided but not defined: -bogus", "Way back");
        AssertReport(await CheckAsync(options with { DataDir = _folder.Child("none") }), 1, "holds no member");
        Assert.Equal(before, Fingerprint());

        await using (var wal = File.OpenWrite(Directory.GetFiles(Path.Combine(options.DataDir, "member", "wal"), "*.wal")[0]))
        {
            wal.Position = 100;
            wal.Write("damaged!"u8);
        }

        AssertReport(await CheckAsync(options), 1, "is damaged at byte");
    }

    [Fact]
    public async Task The_members_that_a_restore_by_etcdctl_34_leaves_in_the_backend_database_are_not_asked_for()
    {
        var (old, file) = (new ServerOptions { Name = "old", DataDir = _folder.Child("old") }, _folder.Child("old.db"));
        var options = new ServerOptions { DataDir = _folder.Child("data") };
        using (await ServerProcess.StartAsync(TestServers.Etcd, old))
        {
            await EtcdctlV3.RunAsync(old, "snapshot", "save", file);
        }

        await EtcdctlV3.RunAsync(
            old, "snapshot", "restore", file, "--data-dir", options.DataDir, "--name", options.Name,
            "--initial-cluster", $"{options.Name}={options.PeerUrl}", "--initial-advertise-peer-urls", options.PeerUrl);
        using (var etcd = await ServerProcess.StartAsync(TestServers.Etcd, options))
        {
            await etcd.StopAsync();
        }

        var report = await CheckAsync(options);

        AssertReport(report, 0, "it seems stopped");
        Assert.DoesNotContain(old.PeerUrl, report.Output, StringComparison.Ordinal);
    }

    private static void AssertReport(ChildProcess.ExitResult run, int status, params string[] texts)
    {
        Assert.True(run.Status == status && run.Errors.Length == 0, $"{run}");
        Assert.All(texts, text => Assert.True(run.Output.Contains(text, StringComparison.Ordinal), $"no \"{text}\" in\n{run.Output}"));
    }

    private static Task<ChildProcess.ExitResult> CheckAsync(ServerOptions options, params string[] extra) =>
        ChildProcess.RunAsync(TestServers.Netcd.Path, ["check", .. options.Arguments(), .. extra], new Dictionary<string, string>());

    private static Task<RawResponse> PutAsync(ServerProcess server) =>
        server.PostV3Async("kv/put", """{"key":"YQ==","value":"Yg=="}""");

    private async Task CheckClusterAsync(ServerProgram etcd, string version)
    {
        using var certificates = new CertificateFolder();
        string[] tls =
        [
            "--peer-cert-file", certificates.Good.CertFile, "--peer-key-file", certificates.Good.KeyFile,
            "--peer-trusted-ca-file", certificates.Authority.File, "--peer-client-cert-auth",
        ];
        using var cluster = await ProcessCluster.StartAsync(
            ProcessClusterOptions.Of(etcd, members: 3) with { HasPeerTls = true, UsesV2 = false, ExtraFlags = tls });
        var (a, c) = (cluster.Members[0].Running, cluster.Members[2]);
        await Poll.UntilAsync(
            "the version is final",
            async () => (await a.GetAsync("/version")).Body.Contains($"\"{version}.0\"", StringComparison.Ordinal) ? "yes" : null,
            cluster.LogTails);

        var checking = CheckAsync(a.Options);
        while (!checking.IsCompleted)
        {
            await PutAsync(a); // The db changes during the check.
        }

        AssertReport(await checking, 0, "this member n1 (", "member n3 (", $"reports version {version}.", "can be swapped", "start etcd");
        await c.KillAsync();
        AssertReport(await CheckAsync(a.Options), 1, "UNKNOWN  member n3 (", "connection refused", "STOP     only 2 of 3 voters respond");
        await a.KillAsync();
        AssertReport(await CheckAsync(a.Options), 3, "The check is incomplete");
    }

    private string[] Fingerprint() =>
    [
        .. Directory.GetFileSystemEntries(_folder.Path, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal).Select(
            path => $"{path} {File.GetLastWriteTimeUtc(path):O} "
                + (File.Exists(path) ? Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path))) : "")),
    ];
}
