using Netcd.TestKit.Clusters;

namespace Netcd.EndToEnd.Tests.Cluster.Recording;

/// <summary>Writes as fast as the cluster allows, to make a member fall behind.</summary>
internal static class BulkLoad
{
    private const int Writers = 32;

    /// <summary>Writes through all reachable members and returns the record of acknowledged writes.</summary>
    public static async Task<WriteRecord> WriteAsync(ProcessCluster cluster, string directory, int count)
    {
        var record = new WriteRecord(directory);
        LoadWriter[] writers =
            [.. Enumerable.Range(0, Writers).Select(number => new LoadWriter(record, () => cluster.Reachable, number))];
        await Task.WhenAll(writers.Select(writer =>
            Task.Run(() => writer.WriteAsync((count / Writers) + 1, pause: TimeSpan.Zero, CancellationToken.None))));
        Array.ForEach(writers, writer => writer.Dispose());
        return record;
    }

    /// <summary>Checks that a member has every acknowledged write. Uses local reads, which work in any Raft state.</summary>
    public static async Task AssertKeptAsync(WriteRecord record, ProcessMember member)
    {
        var last = record.Acknowledged.MaxBy(write => write.Index);
        Assert.NotNull(last);
        await member.WaitForAsync(last.Key, last.Value);
        record.AssertKept(member, StoredWrite.OfListing((await member.GetAsync($"/v2/keys{record.KeyDirectory}?recursive=true")).Body));
    }
}
