using System.Text;
using Netcd.Disk.Backend;
using Netcd.Server.Tests.Cluster;
using Netcd.TestKit.Files;
using Netcd.Wire;

namespace Netcd.Server.Tests.Snapshots;

public sealed class CarriedBucketsTests
{
    private const string Db = "/data/member/snap/db";

    [Fact]
    public async Task Users_and_metadata_of_an_etcd_survive_a_checkpoint()
    {
        var disk = new MemoryFileSystem();
        await (await RunningMember.StartAsync(disk)).DisposeAsync();
        (string Bucket, string Key)[] carried = [("auth", "authEnabled"), ("authRoles", "r"), ("authUsers", "root"), ("meta", "confState")];
        BackendCheckpoint.Write(
            disk,
            Db,
            [.. carried.Select(static pair => new BucketSource(pair.Bucket, take => take(Encoding.ASCII.GetBytes(pair.Key), "x"u8)))],
            consistentIndex: 0);

        await using (var running = await RunningMember.StartAsync(disk))
        {
            await running.Member.Proposals.ProposeRequestAsync(EntryKind.Put, V3ReplicationTests.Put("k", "v"), int.MaxValue, default);
        }

        var found = new List<(string Bucket, string Key)>();
        BackendCheckpoint.Read(
            disk,
            Db,
            ["key", "auth", "authRoles", "authUsers", "meta"],
            (bucket, key, _) => found.Add((bucket, Encoding.ASCII.GetString(key))));
        Assert.Single(found, static pair => pair.Bucket == "key");
        Assert.Superset(carried.ToHashSet(), found.ToHashSet());
        Assert.Equal(found.Distinct(), found);
    }
}
