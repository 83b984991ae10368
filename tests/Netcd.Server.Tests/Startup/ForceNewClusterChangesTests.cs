using System.Buffers;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Startup;
using Netcd.Store.V2;

namespace Netcd.Server.Tests.Startup;

/// <summary>For any initial membership, exactly one voter remains, and no intermediate configuration has zero voters.</summary>
public class ForceNewClusterChangesTests
{
    private const string Url = "http://one:2380";

    private static readonly MemberId Old = new(1);
    private static readonly MemberId Self = new(7);

    private static readonly MemberOptions Options = new() { Name = "n", DataDirectory = "/data", AdvertisePeerUrls = [Url] };

    [Theory]
    [InlineData(Dialect.Etcd34, Url)]
    [InlineData(Dialect.Etcd34, "http://elsewhere:2380")]
    [InlineData(Dialect.Etcd23, Url)]
    [InlineData(Dialect.Etcd23, "http://elsewhere:2380")]
    public void A_backup_replaces_its_original_member(Dialect dialect, string oldUrl) =>
        AssertSoleVoter(dialect, Recover(Change(ConfChangeType.AddMember, Old, oldUrl)));

    /// <summary>A log as netcd once wrote it: the addition was rejected, and then the only voter was removed.</summary>
    [Fact]
    public void A_copy_without_voters_is_repaired_by_forcing_a_new_cluster_again()
    {
        var broken = Recover(
            Change(ConfChangeType.AddMember, Old, Url),
            Change(ConfChangeType.AddMember, Self, Url),
            new ConfChange { Type = ConfChangeType.RemoveMember, Member = Old });
        Assert.Empty(broken.Configuration.Voters);

        AssertSoleVoter(Dialect.Etcd34, broken);
    }

    [Fact]
    public void A_learner_becomes_a_voter_even_if_an_update_by_etcd_cleared_its_flag() => AssertSoleVoter(
        Dialect.Etcd34,
        Recover(
            Change(ConfChangeType.AddMember, Old, "http://elsewhere:2380"),
            Change(ConfChangeType.AddLearner, Self, "http://before:2380"),
            Change(ConfChangeType.UpdateMember, Self, Url)));

    [Fact]
    public void A_removed_member_fails_with_advice_and_its_directory_is_unchanged()
    {
        var removed = Recover(
            Change(ConfChangeType.AddMember, Old, "http://elsewhere:2380"),
            Change(ConfChangeType.AddMember, Self, Url),
            new ConfChange { Type = ConfChangeType.RemoveMember, Member = Self });

        var error = Assert.Throws<MemberStartException>(() => ForceNewClusterChanges.Build(Options, Dialect.Etcd34, Self, removed));

        Assert.Contains("netcdctl backup --data-dir /data", error.Message, StringComparison.Ordinal);
    }

    private static void AssertSoleVoter(Dialect dialect, RecoveredMembership recovered)
    {
        var (view, configuration) = recovered;
        foreach (var change in ForceNewClusterChanges.Build(Options, dialect, Self, recovered))
        {
            var done = Assert.IsType<MembershipResult.Done>(MembershipRules.Validate(view, change, etcd: null, learnersMax: 1));
            view = MembershipRules.Apply(view, change.Type, done.Member);
            configuration = configuration.With(change);
            Assert.NotEmpty(configuration.Voters);
        }

        Assert.Equal([Self], configuration.Voters);
        Assert.Equal(Url, Assert.Single(Assert.Single(view.Members.Values).PeerUrls));
    }

    private static RecoveredMembership Recover(params ConfChange[] changes)
    {
        var cluster = new ClusterState(new V2Store());
        return changes.Select((change, position) => EntryOf(change, (ulong)position + 1)).Aggregate(
            new RecoveredMembership(cluster.View, Configuration.Empty),
            (recovered, entry) => recovered.With(entry, cluster, etcdRelease: null));
    }

    private static ConfChange Change(ConfChangeType type, MemberId member, string url) => new()
    {
        Type = type,
        Member = member,
        Context = MemberJson.WriteContext(
            new MemberRecord { Id = member, PeerUrls = [url], IsLearner = type == ConfChangeType.AddLearner }),
    };

    private static Entry EntryOf(ConfChange change, ulong index)
    {
        var data = new ArrayBufferWriter<byte>();
        ConfChangeCodec.Encode(data, change);
        return new Entry { Type = EntryType.ConfChange, Id = new EntryId(1, index), Data = data.WrittenMemory };
    }
}
