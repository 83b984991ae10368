using Netcd.EndToEnd.Tests.Cluster.Recording;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>Makes a member lag by more entries than the leader retains, then lets it catch up.</summary>
internal static class SnapshotCatchUp
{
    /// <summary>Exceeds the 5000 entries that a leader retains before its snapshot by several snapshot intervals.</summary>
    public const int Entries = 5800;

    private const int SnapshotCount = 200;

    public static ProcessClusterOptions Options(IReadOnlyList<ServerProgram> programs) =>
        new() { Programs = programs, SnapshotCount = SnapshotCount };

    /// <summary>Kills a member, writes without it, and checks that it catches up from a snapshot that survives another kill.</summary>
    public static async Task AssertCatchesUpAsync(ProcessCluster cluster, ProcessMember member)
    {
        await cluster.Members[0].PutAsync("/before", "1");
        await member.KillAsync();
        var written = await BulkLoad.WriteAsync(cluster, $"/bulk-{member.Name}", Entries);

        await member.RestartAsync();
        await BulkLoad.AssertKeptAsync(written, member);
        AssertGotSnapshot(member);
        await ReplicationCheck.AssertAsync(cluster);

        await member.KillAsync();
        await member.RestartAsync();
        await BulkLoad.AssertKeptAsync(written, member);
        await ReplicationCheck.AssertAsync(cluster);
    }

    /// <summary>Checks that the member caught up from a snapshot, not from log entries. Both servers log that.</summary>
    public static void AssertGotSnapshot(ProcessMember member) =>
        Assert.True(
            member.Log.Contains("incoming snapshot", StringComparison.Ordinal)
                || member.Log.Contains("applied snapshot", StringComparison.Ordinal), // etcd 3.5
            $"{member.Name} does not speak of an incoming snapshot.\n{member.LogTail()}");
}
