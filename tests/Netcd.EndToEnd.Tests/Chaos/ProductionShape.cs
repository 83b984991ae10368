using System.Globalization;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Disks;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Chaos;

/// <summary>A cluster with all that production has, at once. An etcd takes the certificates, the users and the memory limit.</summary>
internal static class ProductionShape
{
    private static readonly string[] Flags = ["--bcrypt-cost=4", "--auto-compaction-mode=periodic", "--auto-compaction-retention=1m"];
    private static readonly string LimitsFile = Path.Combine(AppContext.BaseDirectory, "Chaos", "client-limits.txt");

    /// <summary>Starts it. The first members are the etcds, and the next ones run the last release.</summary>
    public static Task<ProcessCluster> StartAsync(ChaosOptions options) => ProcessCluster.StartAsync(new ProcessClusterOptions
    {
        Programs =
        [
            .. Enumerable.Range(0, options.Members).Select(index => index < options.Etcds ? options.Etcd
                : index < options.Etcds + options.Released ? NetcdRelease.BuildLast().Server
                : TestServers.Netcd),
        ],
        CertificatesBy = TestServers.Netcdctl,
        HasUsers = options.HasUsers,
        AppPrefixes = ["app/", "/"],
        BackupUrl = "backup",
        Configure = member => member with
        {
            HeapMiB = 128,
            NetcdFlags = ["--scrub-interval=1s", "--client-limits-file", LimitsFile],
        },
        ExtraFlags = options.HasV2 ? [.. Flags, "--enable-v2"] : Flags,
        UsesV2 = options.HasV2,
        SnapshotCount = 500,
        HasCuttableLinks = true,
        FaultyCalls = DiskCalls.Syncs,
        MountDisk = static _ => Environment.IsPrivilegedProcess ? new MountedDisk(megabytes: 512, "ext4") : null,
    });

    public static List<ProcessMember> Netcds(this ProcessCluster cluster) => [.. cluster.Members.Where(member => !member.Program.IsEtcd)];

    /// <summary>Returns the metrics that have no labels; none if the member does not respond.</summary>
    public static async Task<Dictionary<string, double>> ReadMetricsAsync(this ProcessMember member)
    {
        try
        {
            return (await member.GetAsync("/metrics")).Body.Split('\n').Select(line => line.Split(' '))
                .Where(parts => parts.Length == 2 && parts[0].StartsWith("netcd_", StringComparison.Ordinal) && !parts[0].EndsWith('}'))
                .ToDictionary(parts => parts[0], parts => double.Parse(parts[1], CultureInfo.InvariantCulture));
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            return [];
        }
    }
}
