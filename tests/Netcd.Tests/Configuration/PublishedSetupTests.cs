using Microsoft.Extensions.Logging;
using Netcd.Check;
using Netcd.Configuration;
using Netcd.TestKit.Certificates;

namespace Netcd.Tests.Configuration;

/// <summary>
/// Tests the kinds of command lines and variables that operators copy from etcd guides, systemd units, charts and images.
/// </summary>
public sealed class PublishedSetupTests : IDisposable
{
    private const string Certificates =
        "--cert-file={cert} --key-file={key} --trusted-ca-file={ca} --client-cert-auth=true --peer-cert-file={cert} "
        + "--peer-key-file={key} --peer-trusted-ca-file={ca} --peer-client-cert-auth=true ";

    private readonly CertificateFolder _directory = new();

    public void Dispose() => _directory.Dispose();

    /// <summary>The arguments, the variables and the expected warnings.</summary>
    public static TheoryData<string, string, string[]> Setups => new()
    {
        {
            // A Kubernetes static pod, for etcd 3.4 and 3.5.
            Certificates + "--name=node --data-dir=/var/lib/etcd --snapshot-count=10000 "
            + "--advertise-client-urls=https://10.0.0.1:2379 --listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379 "
            + "--listen-peer-urls=https://10.0.0.1:2380 --initial-advertise-peer-urls=https://10.0.0.1:2380 "
            + "--initial-cluster=node=https://10.0.0.1:2380 --listen-metrics-urls=http://127.0.0.1:2381 "
            + "--experimental-initial-corrupt-check=true --experimental-watch-progress-notify-interval=5s",
            "", []
        },
        {
            // The same for etcd 3.6.
            Certificates + "--name=node --advertise-client-urls=https://10.0.0.1:2379 --listen-client-urls=https://10.0.0.1:2379 "
            + "--listen-peer-urls=https://10.0.0.1:2380 --initial-advertise-peer-urls=https://10.0.0.1:2380 "
            + "--initial-cluster=node=https://10.0.0.1:2380 --feature-gates=InitialCorruptCheck=true --watch-progress-notify-interval=5s",
            "", []
        },
        {
            // An etcd 2 container with the ports of etcd 0.4.
            "-name etcd0 -advertise-client-urls http://10.0.0.1:2379,http://10.0.0.1:4001 "
            + "-listen-client-urls http://0.0.0.0:2379,http://0.0.0.0:4001 -initial-advertise-peer-urls http://10.0.0.1:2380 "
            + "-listen-peer-urls http://0.0.0.0:2380 -initial-cluster-token etcd-cluster-1 "
            + "-initial-cluster etcd0=http://10.0.0.1:2380 -initial-cluster-state new",
            "", []
        },
        {
            // A container that advertises its listen address.
            "--advertise-client-urls=http://0.0.0.0:2379 --listen-client-urls=http://0.0.0.0:2379 --data-dir /etcd",
            "",
            [
                "--advertise-client-urls has http://0.0.0.0:2379, which leads clients to their own machine "
                + "(give an address or a name by which they reach this one)",
            ]
        },
        {
            // An etcd 3.5 container.
            "--name s1 --data-dir /etcd-data --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379 "
            + "--logger zap --log-outputs stderr --backend-bbolt-freelist-type map --socket-reuse-address=false",
            "", []
        },
        {
            // The environment file of a distribution's package.
            "",
            "ETCD_NAME=n1 ETCD_DATA_DIR=/var/lib/etcd/default.etcd ETCD_LISTEN_PEER_URLS=http://10.0.0.1:2380 "
            + "ETCD_LISTEN_CLIENT_URLS=http://10.0.0.1:2379,http://localhost:2379 "
            + "ETCD_INITIAL_ADVERTISE_PEER_URLS=http://10.0.0.1:2380 ETCD_ADVERTISE_CLIENT_URLS=http://10.0.0.1:2379 "
            + "ETCD_INITIAL_CLUSTER=n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380 ETCD_INITIAL_CLUSTER_STATE=new "
            + "ETCD_INITIAL_CLUSTER_TOKEN=t ETCD_HEARTBEAT_INTERVAL=1000 ETCD_ELECTION_TIMEOUT=5000 "
            + "ETCD_AUTO_COMPACTION_MODE=revision ETCD_AUTO_COMPACTION_RETENTION=1000 ETCD_QUOTA_BACKEND_BYTES=4294967296",
            []
        },
        {
            // A chart whose scripts have their own variables. Kubernetes adds those of the service "etcd".
            "--listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://etcd-0.etcd:2379",
            "ETCD_ROOT_PASSWORD=secret ETCD_PORT=tcp://10.96.0.1:2379 ETCD_ENABLE_V2=true",
            [
                "unrecognized environment variable ETCD_PORT=tcp://10.96.0.1:2379",
                "unrecognized environment variable ETCD_ROOT_PASSWORD=***",
                "ETCD_ROOT_PASSWORD does not turn authentication on: only the scripts of Bitnami's image read it. Unless authentication "
                + "is already on, anybody can read and write all keys (put the password in a file, and give --root-password-file or "
                + "ETCD_ROOT_PASSWORD_FILE)",
            ]
        },
        {
            // A Dockerfile or CI job with variables of its own, which are named like --version or a flag of etcd 0.4.
            "",
            "ETCD_VERSION=v3.5.33 ETCD_ADDR=etcd:2379 ETCD_PEERS=a,b ETCD_CONFIG=/etc/etcd.yml ETCD_SNAPSHOT=/saved.db",
            [
                "unrecognized environment variable ETCD_ADDR=etcd:2379",
                "unrecognized environment variable ETCD_CONFIG=/etc/etcd.yml",
                "unrecognized environment variable ETCD_PEERS=a,b",
                "unrecognized environment variable ETCD_SNAPSHOT=/saved.db",
                "unrecognized environment variable ETCD_VERSION=v3.5.33",
            ]
        },
        {
            // A test setup tuned for speed.
            "--unsafe-no-fsync --log-level info --auto-compaction-retention=1 --enable-pprof=false",
            "",
            ["flag \"--unsafe-no-fsync\" has no effect in netcd - ignoring (what was acknowledged is always on disk)."]
        },
        {
            // Flags that configure a disabled feature.
            "--discovery-fallback exit --discovery-proxy= --proxy off --proxy-failure-wait 1000 --metrics extensive",
            "", []
        },
    };

    [Theory, MemberData(nameof(Setups))]
    public void The_setup_is_accepted_with_only_the_expected_warnings(string arguments, string variables, string[] warnings)
    {
        var authority = _directory.NewAuthority("ca");
        var issued = authority.Issue("node");
        var filled = arguments.Replace("{cert}", issued.CertFile).Replace("{key}", issued.KeyFile).Replace("{ca}", authority.File);

        var read = CommandLine.Read(
            filled.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            variables.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(variable => variable.Split('=', count: 2)).ToDictionary(parts => parts[0], parts => parts[1]),
            memberExists: _ => false);

        Assert.Equal([], read is CommandLine.Invalid invalid ? invalid.Syntax.Concat(invalid.Problems) : []);
        Assert.Equal(
            warnings,
            Assert.IsType<CommandLine.RunServer>(read).Notes
                .Where(note => note.Level == LogLevel.Warning).Select(note => note.Text));
    }

    [Theory]
    [InlineData("--name=n1", true)]
    [InlineData("--config-file={file}", true)] // It replaces all variables.
    [InlineData("--root-password-file={file}", false)]
    public void The_check_says_that_a_root_password_in_a_variable_protects_nothing(string argument, bool warns)
    {
        var file = _directory.Child("file");
        File.WriteAllText(file, "name: n1\n");

        var read = CommandLine.Read(
            ["check", argument.Replace("{file}", file)],
            new Dictionary<string, string> { ["ETCD_ROOT_PASSWORD"] = "hunter2" },
            memberExists: _ => false);

        var report = string.Join('\n', FlagCheck.Run(Assert.IsType<CommandLine.CheckMember>(read), directory: null));
        Assert.Equal(warns, report.Contains("ETCD_ROOT_PASSWORD does not turn authentication on", StringComparison.Ordinal));
        Assert.DoesNotContain("hunter2", report, StringComparison.Ordinal);
    }
}
