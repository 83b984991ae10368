using System.Collections.Concurrent;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Disasters;

internal enum DiskFate
{
    Current,
    Stale,
    Wiped,
    WithoutWal,

    /// <summary>Its <c>db</c> is older than its snapshot, and its WAL reaches back to that.</summary>
    OldDb,
}

/// <summary>Three members that have taken a snapshot, before and after <see cref="ClusterPast.NewKeys"/>. Nobody may change them.</summary>
/// <param name="Stale">The disks with only the key <c>old</c>.</param>
/// <param name="Current">The disks with all keys.</param>
/// <param name="CutBackup">A backup with all keys, and then a gap.</param>
internal sealed record AftermathPast(MemoryFileSystem[] Stale, MemoryFileSystem[] Current, MemoryBucket CutBackup)
{
    public const string Db = "/data/member/snap/db";

    private const string Wal = "/data/member/wal";

    private static readonly ConcurrentDictionary<string, AftermathPast> Known = new();

    public static AftermathPast Of(string prefix) => Known.GetOrAdd(prefix, Run);

    public MemoryFileSystem DiskOf(int member, DiskFate fate)
    {
        var disk = fate == DiskFate.Wiped ? new() : DisasterCluster.Copy((fate == DiskFate.Stale ? Stale : Current)[member]);
        if (fate == DiskFate.WithoutWal)
        {
            disk.List(Wal).ToList().ForEach(name => disk.DeleteFile($"{Wal}/{name}"));
        }
        else if (fate == DiskFate.OldDb)
        {
            disk.WriteAll(Db, Stale[member].ReadAll(Db));
        }

        return disk;
    }

    private static AftermathPast Run(string prefix)
    {
        using var empty = new MemoryBucket();
        var cluster = new DisasterCluster(voters: 3, [new(), new(), new()], empty, hour: 1, prefix);
        cluster.Hosts.ForEach(static host => host.Options = host.Options with { SnapshotCount = 15 });
        cluster.Hosts.ForEach(static host => host.Start());
        WriteAndUpload("old");
        var stale = cluster.CopyDisks();
        WriteAndUpload(ClusterPast.NewKeys);
        var current = cluster.CopyDisks();
        var gap = WriteAndUpload("lost");
        WriteAndUpload("after the gap");
        gap.ForEach(cluster.Bucket!.Delete);
        return new AftermathPast(stale, current, cluster.Bucket);

        List<string> WriteAndUpload(params string[] keys)
        {
            var before = cluster.Bucket!.List("log/", after: "");
            Array.ForEach(keys, cluster.Write);
            cluster.AwaitBackup();
            return [.. cluster.Bucket.List("log/", after: "").Except(before)];
        }
    }
}
