using System.Collections.Concurrent;
using Netcd.Ctl.Tools.Recovery;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Disasters;

/// <summary>The disks and the backup of a cluster at two points in time. Nobody may change them.</summary>
/// <remarks>The stale ones have a user and the key <c>old</c>. The current ones also have <see cref="NewKeys"/>.</remarks>
internal sealed record ClusterPast(
    MemoryFileSystem[] Stale, MemoryFileSystem[] Current, MemoryBucket StaleBackup, MemoryBucket CurrentBackup, MemoryBucket ForkedBackup)
{
    public const string User = "ann";

    /// <summary>A time after all of this.</summary>
    public const int HourAfter = 9;

    public static readonly string[] NewKeys = ["new0", "new1", "new2", "new3"];

    private static readonly ConcurrentDictionary<(int, int, bool), ClusterPast> Known = new();

    public static ClusterPast Of(int voters, int members, bool wasRestored) =>
        Known.GetOrAdd((voters, members, wasRestored), _ => Run(voters, members, wasRestored));

    /// <summary>Each member's damage is at another write. Every second one loses its log from there on.</summary>
    public MemoryFileSystem DiskOf(int member, MemberFate fate)
    {
        var disk = fate > MemberFate.Damaged ? new() : DisasterCluster.Copy((fate == MemberFate.Stale ? Stale : Current)[member]);
        if (fate == MemberFate.Damaged)
        {
            const string Wal = "/data/member/wal";
            var path = $"{Wal}/{disk.List(Wal).Last(static name => name.EndsWith(".wal", StringComparison.Ordinal))}";
            var log = disk.ReadAll(path);
            var offset = log.AsSpan().IndexOf(System.Text.Encoding.UTF8.GetBytes($"<{NewKeys[member]}>"));
            log[offset] ^= 1;
            disk.WriteAll(path, member % 2 == 0 ? log : log.AsSpan(0, offset));
        }

        return disk;
    }

    private static ClusterPast Run(int voters, int members, bool wasRestored)
    {
        using var empty = new MemoryBucket();
        var cluster = new DisasterCluster(voters, Enumerable.Repeat(new MemoryFileSystem(), members), empty, hour: 1);
        cluster.Hosts[..voters].ForEach(static host => host.Start());
        cluster.Write("first");
        cluster.Hosts[voters..].ForEach(host => cluster.Rejoin(host, asStandby: true));
        cluster.AddUser(User);
        if (wasRestored)
        {
            cluster.AwaitBackup();
            var disks = cluster.CopyDisks();
            var copy = SurvivingCopy.Read(disks[0], DisasterCluster.Directory)!;
            var restored = SimulatedRestore.Run(RecoveryPlan.Of([copy], copy), disks, cluster.Bucket, seed: 1);
            cluster = new DisasterCluster(voters, restored, cluster.Bucket, hour: 2);
            cluster.Hosts.ForEach(static host => host.Start());
        }

        cluster.Write("old");
        cluster.AwaitBackup();
        var (stale, staleBackup) = (cluster.CopyDisks(), cluster.Bucket!.Copy());
        Array.ForEach(NewKeys, cluster.Write);
        cluster.AwaitBackup();

        var fork = new DisasterCluster(voters: 1, [stale[0]], cluster.Bucket, hour: 3);
        fork.Hosts[0].Options = fork.Hosts[0].Options with { ForceNewCluster = true };
        fork.Hosts[0].Start();
        fork.Write("fork");
        fork.AwaitBackup();
        return new ClusterPast(stale, cluster.CopyDisks(), staleBackup, cluster.Bucket, fork.Bucket!);
    }
}
