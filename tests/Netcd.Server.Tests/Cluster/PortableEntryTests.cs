using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.OldData;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Compatibility.Applying;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Options;
using Netcd.Wire;
using static Netcd.TestKit.Fuzzing.ProtoMutation;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Entries keep the rules by which they were applied: at a restart, and in a backup.</summary>
public sealed class PortableEntryTests
{
    private static readonly Version OldEtcd = new(3, 4, 23);

    [Theory]
    [InlineData(false, ApplyRules.HonorsEmptyKeys)]
    [InlineData(true, ApplyRules.None)]
    public async Task A_copy_names_the_rules_of_each_entry_and_has_no_ambiguous_one(bool isFromEtcd, ApplyRules beforeTheEtcd)
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(CompactionRule.KeepAll, "a");
        await cluster.StopAsync("a");
        using var directory = Open(cluster);
        new EtcdReleaseHistory(directory.EtcdReleases).Follow(from: 2, OldEtcd);
        byte[] body = [.. Bytes(1, "a"u8), .. Bytes(2, [])];
        Entry[] entries =
        [
            .. ((ApplyRules[])[ApplyRules.None, ApplyRules.None, ApplyRules.SkipsRangeErrors]).Select((rules, i) => new Entry
            {
                Id = new EntryId(Term: 1, Index: (ulong)i + 1),
                Type = EntryType.Normal,
                Data = V3CommandCodec.Encode(requestId: 1, EntryKind.DeleteRange, body, new V3Identity("u", 1), rules),
            }),
        ];

        var copied = PortableEntries.Of(entries, directory.EtcdReleases, isFromEtcd);

        Assert.Equal(
            [beforeTheEtcd, EtcdApplyRules.Of(OldEtcd), ApplyRules.SkipsRangeErrors],
            copied.Select(static entry => V3CommandCodec.Decode(entry.Data)?.Rules));
        Assert.All(copied, static entry => Assert.Null(AmbiguousEntry.Rewrite(entry.Data)));
    }

    [Fact]
    public async Task The_log_of_an_earlier_netcd_beside_etcds_is_replayed_by_its_rules_and_later_entries_are_not()
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(CompactionRule.KeepAll, "a");
        var last = (await cluster.LeaderAsync()).Progress.AppliedIndex;
        await cluster.StopAsync("a");
        using (var older = Open(cluster))
        {
            older.EtcdReleases.Add(from: 1, OldEtcd);
        }

        for (var start = 0; start < 2; start++)
        {
            await cluster.RestartAsync("a");
            await cluster.LeaderAsync();
            await cluster.StopAsync("a");
        }

        using var directory = Open(cluster);
        var releases = new EtcdReleaseHistory(directory.EtcdReleases);
        Assert.True(releases.HonorsEmptyKeysAt(last));
        Assert.Equal((ApplyRules.None, ApplyRules.SortsLikeGo), (releases.SortRuleAt(last), releases.SortRuleAt(last + 1)));
        Assert.False(releases.HonorsEmptyKeysAt(directory.Startup.Read(static _ => false).LastIndex));
    }

    [Theory]
    [InlineData("""{"v3Revision":1,"historyId":"0-0"}""", false)] // netcd
    [InlineData("", true)] // etcd
    public async Task A_grant_names_the_order_of_Go_only_in_a_mixed_cluster(string status, bool sortsLikeGo)
    {
        await using var cluster = RunningCluster.Create(
            static options => options with { InitialCluster = [RunningCluster.InitialMemberOf("a"), RunningCluster.InitialMemberOf("b")] });
        await Task.WhenAll(cluster.RestartAsync("a"), cluster.RestartAsync("b"));
        cluster.Network.Status = Encoding.UTF8.GetBytes(status);
        await cluster.PublishedAsync();
        await cluster.TickAsync(count: 110); // Until the next probe.
        List<Entry> sent = [];
        cluster.Network.Transform = message =>
        {
            sent.AddRange(message.Entries);
            return message;
        };

        await cluster["a"].Proposals.ProposeRequestAsync(EntryKind.RoleGrantPermission, default, bytesMax: 99, CancellationToken.None);

        Assert.Equal(sortsLikeGo, V3CommandCodec.Decode(sent[^1].Data)?.Rules.HasFlag(ApplyRules.SortsLikeGo));
    }

    private static DataDirectory Open(RunningCluster cluster) => DataDirectory.Open(
        cluster.DiskOf("a"), new DataDirectoryOptions { Path = "/data", Dialect = Dialect.Etcd34 }, NullLogger.Instance);
}
