using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Server.Backup;
using Netcd.Server.Entries;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Tests.Cluster;
using Netcd.TestKit.Files;
using Netcd.Wire;

namespace Netcd.Server.Tests.Apply;

public sealed class UnknownRuleTests
{
    private const ApplyRules Unknown = (ApplyRules)0x10000;
    private const string Cause = "a rule that only a later version of netcd knows (0x10000)";

    [Fact]
    public async Task A_member_stops_at_the_entry_and_does_not_start_again()
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var older = cluster.Members.First(member => member != leader);
        var name = older.Statistics.Self.Name;
        cluster.Network.Transform = message => message.To == older.Id
            ? message with { Entries = [.. message.Entries.Select(static entry => PutWith(entry.Id, Unknown))] }
            : message;

        await V3ReplicationTests.PutAsync(cluster, leader, "k", "v");
        await cluster.TickUntilAsync(() => older.Completion.IsCompleted, "it to stop");

        var stop = await Assert.ThrowsAsync<EntryNotApplicableException>(() => older.Completion);
        Assert.Contains(Cause, stop.Message, StringComparison.Ordinal);
        Assert.Equal(1, older.V3.Store.CurrentRevision);
        await cluster.CrashAsync(name, CrashKind.KillProcess);
        var refusal = await Assert.ThrowsAsync<MemberStartException>(() => cluster.RestartAsync(name));
        Assert.Contains(Cause, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Unknown | ApplyRules.SkipsRangeErrors, ApplyRules.None)]
    [InlineData(ApplyRules.None, Unknown)] // The backup has these beside the entry.
    public void A_restore_stops_at_the_entry(ApplyRules named, ApplyRules defaults)
    {
        using var replay = LogReplay.Open(
            Path.GetTempPath(), v2Data: null, static output => SnapshotBackend.Write(1, BackendMembership.Empty, [], output));

        var stop = Assert.Throws<EntryNotApplicableException>(() => replay.Apply(PutWith(new EntryId(2, 2), named), defaults, nowNs: 0));

        Assert.Contains(Cause, stop.Message, StringComparison.Ordinal);
    }

    private static Entry PutWith(EntryId id, ApplyRules rules) => new()
    {
        Id = id,
        Type = EntryType.Normal,
        Data = V3CommandCodec.Encode(requestId: 1, EntryKind.Put, V3ReplicationTests.Put("k", "v").Span, caller: default, rules),
    };
}
