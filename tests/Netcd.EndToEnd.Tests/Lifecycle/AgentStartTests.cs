using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Netcd.EndToEnd.Tests.Backup;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Lifecycle;

public sealed class AgentStartTests
{
    [Theory]
    [InlineData("", "--backup-url is missing", "--data-dir is missing")]
    [InlineData("--backup-ur=b --data-dir=d", "did you mean -backup-url? see netcd backup-agent --help")]
    [InlineData("--backup-url=s3:/b --data-dir=d --user=root --cert=c", "--backup-url is invalid", "--user has no password", "--key need")]
    [InlineData("--backup-url=b --data-dir=d --snapshot-interval=daily", "--snapshot-interval: invalid value")]
    [InlineData("--user root secret --password=secret", "argument 3 after backup-agent is not a valid flag")]
    public async Task Invalid_flags_are_named_together(string flags, params string[] problems)
    {
        var run = await ChildProcess.RunAsync(
            TestServers.Netcd.Path, ["backup-agent", .. flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)],
            new Dictionary<string, string>());

        Assert.Equal((2, problems.Length), (run.Status, run.Errors.Count(static character => character == '\n')));
        Assert.All(problems, problem => Assert.Contains(problem, run.Errors, StringComparison.Ordinal));
        Assert.DoesNotContain("secret", run.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ed25519", "has an Ed25519 key, which this client cannot use")]
    [InlineData("rsa:1024", "has an RSA key of 1024 bits, which the agent cannot use")]
    public async Task A_kind_of_key_that_only_netcdctl_takes_is_named(string kind, string said)
    {
        using var folder = new TemporaryDirectory();
        var (certificate, key, none) = (folder.Child("own.pem"), folder.Child("key.pem"), new Dictionary<string, string>());
        await ChildProcess.RunAsync(
            Installed.Find("openssl"),
            ["req", "-x509", "-newkey", kind, "-nodes", "-subj", "/CN=a", "-keyout", key, "-out", certificate], none);

        var run = await ChildProcess.RunAsync(
            TestServers.Netcd.Path,
            [
                "backup-agent", $"--endpoints=https://127.0.0.1:{FreePorts.Take()}", $"--cert={certificate}", $"--key={key}",
                $"--backup-url={folder.Child("backup")}", $"--data-dir={folder.Child("agent")}",
            ],
            none);

        Assert.Equal(1, run.Status);
        Assert.Contains(said, run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wrong_URL_key_certificate_or_right_ends_the_start_with_its_cause()
    {
        await using var cluster = await ProcessCluster.StartAsync(AgentSite.Etcds(TestServers.Etcd, members: 1) with
        {
            CertificatesBy = TestServers.Netcdctl,
            HasUsers = true,
            ExtraFlags = ["--bcrypt-cost=4"],
        });
        using var site = new AgentSite(cluster);
        using var strangers = new CertificateFolder();
        var (key, otherKey) = ($"{cluster.Folder}/key", $"{cluster.Folder}/other-key");
        await File.WriteAllTextAsync(key, new string('a', 64));
        await File.WriteAllTextAsync(otherKey, new string('b', 64));
        await File.WriteAllTextAsync($"{cluster.Folder}/password", "root\r\n");
        site.Start($"--backup-key-file={key}", "--user=root", $"--password-file={cluster.Folder}/password");
        await site.CatchUpAsync();
        var ownFile = cluster.Certificates!.FilesOf("root").Item1;
        using var own = X509CertificateLoader.LoadCertificateFromFile(ownFile);
        Assert.Equal(
            new DateTimeOffset(own.NotAfter).ToUnixTimeSeconds(),
            await site.ReadMetricAsync(Regex.Escape($"netcd_certificate_expiry_timestamp_seconds{{file=\"{ownFile}\"}}")));

        (string Cause, string[] Flags)[] mistakes =
        [
            ("Connection refused", [$"--endpoints=https://127.0.0.1:{FreePorts.Take()}"]),
            ("no endpoint uses it", ["--endpoints=http://127.0.0.1:1"]),
            ("unknown authority", [$"--cacert={strangers.Authority.File}"]),
            ("certificate", [$"--cert={strangers.Good.CertFile}", $"--key={strangers.Good.KeyFile}"]),
            ("Cannot use --key", [$"--key={strangers.Good.KeyFile}"]),
            ("authentication failed", ["--user=root:secret"]),
            ("permission denied (the agent needs the role root", ["--user=app:app"]),
            ("permission denied", [$"--auth-jwt-token={await cluster.Members[0].Running.LogInAsync("app:app")}"]),
            ("invalid auth token", ["--auth-jwt-token=secret.1"]),
            ("--backup-url cannot be used", [$"--backup-url={key}/backup"]),
            ("Give the agent the --backup-key-file of history", [$"--backup-key-file={otherKey}"]),
            ("Give the agent the --backup-key-file of history", []),
            ("another process uses --data-dir", [$"--data-dir={site.DataDir}"]),
            ("is the data directory of a member", [$"--data-dir={cluster.Members[0].Options.DataDir}"]),
        ];
        await Parallel.ForEachAsync(mistakes, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (mistake, _) =>
        {
            var said = await site.RefuseAsync([.. mistake.Flags, "--dial-timeout=30s", "--command-timeout=30s"]);
            Assert.True(said.Contains(mistake.Cause, StringComparison.Ordinal) && !said.Contains("secret", StringComparison.Ordinal), said);
        });
    }

    [Fact]
    public async Task The_agent_backs_up_a_netcd_reports_to_systemd_and_saves_the_last_write_at_its_stop()
    {
        await using var cluster = await ProcessCluster.StartAsync(AgentSite.Etcds(TestServers.Netcd, members: 1));
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint($"{cluster.Folder}/notify"));
        using var site = new AgentSite(cluster);
        site.Variables["NOTIFY_SOCKET"] = $"{cluster.Folder}/notify";
        site.Variables["WATCHDOG_USEC"] = "8000000";
        site.Start();
        var messages = new List<string>();
        using var deadline = new CancellationTokenSource(Poll.Deadline);
        while (!messages.Contains("READY=1") || messages.Count(static message => message == "WATCHDOG=1") < 2)
        {
            var buffer = new byte[64];
            messages.Add(Encoding.ASCII.GetString(buffer, 0, await systemd.ReceiveAsync(buffer, deadline.Token)));
        }

        site.Variables.Clear();
        await site.CatchUpAsync();
        var lease = (await site.EtcdctlAsync("lease", "grant", "900")).Split(' ')[1];
        await site.EtcdctlAsync("put", "key", "value", $"--lease={lease}");
        site.Agent.Signal(PosixSignal.SIGTERM);
        await site.Agent.WaitForExitAsync();

        var restored = await site.AssertRestoresAsync(await site.MarkAsync(), "lease", "timetolive", lease);
        Assert.Contains("granted with TTL(900s)", restored, StringComparison.Ordinal);
    }
}
