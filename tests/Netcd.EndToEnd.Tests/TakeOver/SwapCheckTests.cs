using System.Security.Cryptography;
using Netcd.TestKit.Certificates;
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
    [Trait("Takes", "Long")]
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

    private static void AssertReport(ChildProcess.ExitResult run, int status, params string[] texts)
    {
        Assert.True(run.Status == status && run.Errors.Length == 0, $"{run}");
        Assert.All(texts, text => Assert.True(run.Output.Contains(text, StringComparison.Ordinal), $"no \"{text}\" in\n{run.Output}"));
    }

    private static Task<ChildProcess.ExitResult> CheckAsync(ServerOptions options, params string[] extra) =>
        ChildProcess.RunAsync(TestServers.Netcd.Path, ["check", .. options.Arguments(), .. extra], new Dictionary<string, string>());

    private static Task<RawResponse> PutAsync(ServerProcess server) =>
        server.SendAsync(RawRequest.Create("POST", "/v3/kv/put", [], """{"key":"YQ==","value":"Yg=="}"""));

    private async Task CheckClusterAsync(ServerProgram etcd, string version)
    {
        using var certificates = new CertificateFolder();
        string[] tls =
        [
            "--peer-cert-file", certificates.Good.CertFile, "--peer-key-file", certificates.Good.KeyFile,
            "--peer-trusted-ca-file", certificates.Authority.File, "--peer-client-cert-auth",
        ];
        var members = "abc".Select(name => new ServerOptions
        {
            Name = $"{name}",
            DataDir = _folder.Child($"{name}"),
            HasPeerTls = true,
            ElectionMs = 500,
            Extra = tls,
        }).ToArray();
        var cluster = string.Join(',', members.Select(member => $"{member.Name}={member.PeerUrl}"));
        using var c = ServerProcess.Launch(etcd, members[2] with { InitialCluster = cluster });
        using var b = ServerProcess.Launch(etcd, members[1] with { InitialCluster = cluster });
        using var a = await ServerProcess.StartAsync(etcd, members[0] with { InitialCluster = cluster });
        await Poll.UntilAsync(
            "all members serve, at the final version",
            async () => new[] { b, c }.All(other => other.Log.Contains("ready to serve client requests", StringComparison.Ordinal))
                && (await a.GetAsync("/version")).Body.Contains($"\"{version}.0\"", StringComparison.Ordinal) ? "yes" : null,
            () => a.Log);

        var checking = CheckAsync(a.Options);
        while (!checking.IsCompleted)
        {
            await PutAsync(a); // The db changes during the check.
        }

        AssertReport(await checking, 0, "this member a (", "member c (", $"reports version {version}.", "can be swapped", "start etcd");
        await c.KillAsync();
        AssertReport(await CheckAsync(a.Options), 1, "UNKNOWN  member c (", "connection refused", "STOP     only 2 of 3 voters respond");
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
