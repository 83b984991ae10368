using System.Text.Json.Nodes;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Scale;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.Restore;

/// <summary>Times netcdctl on a backup in a <see cref="SlowBucket"/>: of a day with a write a second, or of a large store.</summary>
internal sealed class RestoreWorkload(LoadTestOptions options, bool isDay) : BenchWorkload(isDay ? "restoreday" : "restorelarge")
{
    private const string NoQuota = "--quota-backend-bytes=-1";

    /// <summary>With libfaketime, the member lives through a second in each millisecond.</summary>
    private static ServerOptions SpeedUp(ServerOptions member) => member with
    {
        Environment = new Dictionary<string, string>
        {
            ["LD_PRELOAD"] = Faketime.Ahead(TimeSpan.Zero)["LD_PRELOAD"].Replace(".so", "MT.so", StringComparison.Ordinal),
            ["FAKETIME"] = "-30d x1000",
        },
        HeartbeatMs = 10_000,
        ElectionMs = 50_000,
        Extra = [.. member.Extra, "--backup-retention=30d"],
    };

    public override Measurement Measure(BenchTarget target)
    {
        using var folder = new TemporaryDirectory();
        var (backup, output, snapshot) = (folder.Child("backup"), folder.Child("out"), folder.Child("saved.db"));
        var netcdctl = BenchBinaries.ReleaseOf(target.Options.Netcd)?.Netcdctl ?? BenchBinaries.Netcdctl(options);
        using var cluster = target.V3.StartCluster(
            shape => shape with { BackupUrl = backup, ExtraFlags = [NoQuota], Configure = isDay ? SpeedUp : shape.Configure },
            memberCount: 1);
        Write(cluster.Members[0], backup);
        var save = $"--endpoints {cluster.Members[0].Member.Options.ClientUrl} snapshot save '{snapshot}'";
        Metric[] saves = isDay ? [] :
        [
            .. Time("etcdctl snapshot save", snapshot, () => BenchBinaries.Shell($"'{BenchBinaries.InstallEtcd35("etcdctl")}' {save}")),
            .. Time("snapshot save", snapshot, () => BenchBinaries.Shell($"'{netcdctl}' {save}")),
        ];
        cluster.Members[0].Kill();
        cluster.Members[0].Member.Wipe();
        using var bucket = new SlowBucket(backup, options.BucketDelay);
        var source = $"--backup-url=s3://bucket --backup-key-file '{cluster.Processes.Backup!.KeyFile}'";
        var restore = $"restore {source} --output-dir '{output}' --initial-cluster=default=http://127.0.0.1:2380";
        var span = JsonNode.Parse(Run($"-o json archive list {source}").TrimEnd().Split('\n')[^1])!;
        var (first, last) = ((long)span["from"]!["revision"]!, (long)span["to"]!["revision"]!);
        (string, string)[] commands = isDay
            ?
            [
                .. Enumerable.Range(start: 1, options.Points).Select(
                    point => ($"restore of point {point}", $"{restore} --revision {first + ((last - first) * point / options.Points)}")),
                ("archive verify", $"archive verify {source}"),
                ("archive changes", $"archive changes app/0000007 {source}"),
            ]
            : [("restore", restore)];
        var fromFile = $"snapshot restore '{snapshot}' --data-dir '{output}'";
        (string Name, string Command)[] local = isDay ? [] :
        [
            ("restore from a folder", $"'{netcdctl}' {restore.Replace("s3://bucket", $"'{backup}'", StringComparison.Ordinal)}"),
            ("snapshot restore", $"'{netcdctl}' {fromFile}"),
            ("etcdutl snapshot restore", $"'{BenchBinaries.InstallEtcd35("etcdutl")}' {fromFile}"),
        ];
        return new Measurement(
            [
                new("objects", bucket.Files.Count, Better.Lower),
                new("backup MB", bucket.Files.Sum(static file => file.Length) / 1e6, Better.Lower),
                new("bases", (long)span["bases"]!, Better.Lower),
                .. saves,
                .. commands.SelectMany(TimeInBucket),
                .. local.SelectMany(command => Time(command.Name, output, () => BenchBinaries.Shell(command.Command))),
            ],
            ErrorCount: 0);

        Metric[] TimeInBucket((string Name, string Arguments) command)
        {
            bucket.TakeCounts();
            var (times, counts) = (Time(command.Name, output, () => Run(command.Arguments)), bucket.TakeCounts());
            return
            [
                .. times,
                new($"{command.Name}, requests", counts.Requests, Better.Lower),
                new($"{command.Name}, most requests at once", counts.MostAtOnce, Better.Higher),
            ];
        }

        // No variable may lead to a real account.
        string Run(string arguments) => ChildProcess.Succeed(
            "/bin/sh",
            "-c",
            "exec env -i PATH=\"$PATH\" DOTNET_ROOT=\"$DOTNET_ROOT\" AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test "
            + $"AWS_REGION=us-east-1 AWS_EC2_METADATA_DISABLED=true AWS_ENDPOINT_URL={bucket.Url} '{netcdctl}' {arguments}");
    }

    /// <summary>Times a command, once its last result is removed and the disk is at rest.</summary>
    private static Metric[] Time(string name, string result, Action run)
    {
        BenchBinaries.Shell($"rm -rf '{result}' && sync");
        var before = ProcessUsage.CpuOfEndedChildren();
        return
        [
            new($"{name}, s", LargeStore.Seconds(run), Better.Lower),
            new($"{name}, CPU s", (ProcessUsage.CpuOfEndedChildren() - before).TotalSeconds, Better.Lower),
        ];
    }

    private void Write(BenchServer server, string backup)
    {
        WaitForBackup(server);
        using var large = new StoreClient(server.Endpoint);
        large.Fill("large", isDay ? 0 : (int)options.ScaleKeyCount, options.ValueBytes);
        for (var (count, key) = (0, 0); isDay && count < options.Segments; count = Count($"{backup}/log"))
        {
            using var small = new BlockingGrpcClient(server.Endpoint, V3CallTemplates.Put("app", valueBytes: 100));
            for (var end = key + Math.Max(100, (options.Segments - count) / 4); key < end; key++) // Two writes make a segment.
            {
                if (LargeStore.Seconds(() => small.Call(key % 1000)) < 0.001)
                {
                    Thread.Sleep(millisecondsTimeout: 1);
                }
            }
        }

        WaitForBackup(server);

        static int Count(string folder) =>
            Directory.Exists(folder) ? Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Length : 0;
    }

    private static void WaitForBackup(BenchServer server) => server.WaitUntil(() =>
    {
        Thread.Sleep(millisecondsTimeout: 200);
        var text = server.GetText("/metrics");
        return text.Contains("\nnetcd_backup_lag_seconds 0\n", StringComparison.Ordinal)
            && text.Contains("\nnetcd_backup_last_write_age", StringComparison.Ordinal);
    });
}
