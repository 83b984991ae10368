using System.Text;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Server.Cluster;
using Netcd.Store.V2;

namespace Netcd.Server.Tests.Membership;

public class ClusterMembershipTests
{
    private static readonly MemberRecord One = new() { Id = new MemberId(1), PeerUrls = ["http://one:2380"] };
    private static readonly WalMetadata Self = new(One.Id, new ClusterId(1));
    private static readonly MemberRecord Two = new() { Id = new MemberId(2), PeerUrls = ["http://two:2380"] };

    private readonly V2Store _store = new();
    private readonly ClusterMembership _membership;
    private Version? _etcd;

    public ClusterMembershipTests() => _membership = new ClusterMembership(Self, new ClusterState(_store));

    [Fact]
    public void Adding_a_member_uses_one_index_and_the_same_key_as_etcd()
    {
        Assert.IsType<MembershipResult.Done>(Apply(ConfChangeType.AddMember, One));

        Assert.Equal(1UL, _store.CurrentIndex);
        Assert.Equal("""{"peerURLs":["http://one:2380"]}""", ValueAt("/0/members/1/raftAttributes"));
    }

    [Fact]
    public void An_invalid_membership_change_has_no_effect()
    {
        Apply(ConfChangeType.AddMember, One);

        Assert.Equal(Failed(MembershipFailure.IdExists), Apply(ConfChangeType.AddMember, One));
        Assert.Equal(
            Failed(MembershipFailure.PeerUrlExists),
            Apply(ConfChangeType.AddMember, Two with { PeerUrls = One.PeerUrls }));
        Assert.Equal(Failed(MembershipFailure.IdNotFound), Apply(ConfChangeType.UpdateMember, Two));
        Assert.Equal(Failed(MembershipFailure.IdNotFound), Apply(ConfChangeType.RemoveMember, Two));
        Assert.Equal(1UL, _store.CurrentIndex);
    }

    [Fact]
    public void An_update_may_keep_the_members_own_URLs()
    {
        Apply(ConfChangeType.AddMember, One);

        Assert.IsType<MembershipResult.Done>(Apply(ConfChangeType.UpdateMember, One));
        Assert.Equal(2UL, _store.CurrentIndex);
    }

    [Fact]
    public void Removing_a_member_uses_two_indexes_and_its_ID_cannot_be_reused()
    {
        Apply(ConfChangeType.AddMember, One);

        Assert.IsType<MembershipResult.Done>(Apply(ConfChangeType.RemoveMember, One));

        Assert.Equal(3UL, _store.CurrentIndex);
        Assert.Null(_store.Peek(KeyPath.Parse("/0/members/1")));
        Assert.Equal("", ValueAt("/0/removed_members/1"));
        Assert.Equal(Failed(MembershipFailure.IdRemoved), Apply(ConfChangeType.AddMember, One));
    }

    [Fact]
    public void A_learner_becomes_a_voter_by_promotion_and_not_by_being_added_again()
    {
        Assert.Equal(Failed(MembershipFailure.IdNotFound), Promote());
        Apply(ConfChangeType.AddLearner, One with { IsLearner = true });
        Assert.True(_membership.Current.Members[One.Id].IsLearner);
        Assert.Equal(Failed(MembershipFailure.IdExists), Apply(ConfChangeType.AddMember, One));
        Assert.Equal(Failed(MembershipFailure.TooManyLearners), Apply(ConfChangeType.AddLearner, Two with { IsLearner = true }));

        Assert.IsType<MembershipResult.Done>(Promote());
        Assert.Equal(Failed(MembershipFailure.NotLearner), Promote());

        Assert.False(_membership.Current.Members[One.Id].IsLearner);
        Assert.Equal("""{"peerURLs":["http://one:2380"]}""", ValueAt("/0/members/1/raftAttributes"));
    }

    [Fact]
    public void An_update_carries_the_learner_flag_and_an_update_by_etcd_clears_it()
    {
        Apply(ConfChangeType.AddLearner, One with { IsLearner = true });

        Apply(ConfChangeType.UpdateMember, One with { IsLearner = true, PeerUrls = ["http://one:1"] });
        Assert.Equal("""{"peerURLs":["http://one:1"],"isLearner":true}""", ValueAt("/0/members/1/raftAttributes"));

        Apply(ConfChangeType.UpdateMember, One); // What etcd 3.4 writes, and how it applies it.
        Assert.Equal("""{"peerURLs":["http://one:2380"]}""", ValueAt("/0/members/1/raftAttributes"));
        Assert.False(_membership.Current.Members[One.Id].IsLearner);
        Assert.Equal(Failed(MembershipFailure.NotLearner), Promote());
    }

    [Theory]
    [InlineData("3.4.45", false)]
    [InlineData("3.5", false)] // The directory of an etcd that nobody could ask.
    [InlineData("3.5.30", false)]
    [InlineData("3.5.31", true)]
    [InlineData("3.6.11", false)]
    [InlineData("3.6.12", true)]
    [InlineData("3.7.0", true)]
    public void An_update_by_etcd_keeps_a_learner_if_its_release_does(string release, bool isKept)
    {
        _etcd = Version.Parse(release);
        Apply(ConfChangeType.AddLearner, One with { IsLearner = true });

        Apply(ConfChangeType.UpdateMember, One);

        Assert.Equal(isKept, Promote() is MembershipResult.Done);
    }

    [Theory]
    [InlineData("3.4.23")]
    [InlineData("3.5.33")]
    public void A_second_learner_in_a_stored_log_gets_its_flag_from_the_update_beside_any_release(string release)
    {
        _etcd = Version.Parse(release);
        Apply(ConfChangeType.AddLearner, Two with { IsLearner = true });
        Assert.Equal(Failed(MembershipFailure.TooManyLearners), Apply(ConfChangeType.AddLearner, One with { IsLearner = true }));

        Apply(ConfChangeType.AddLearner, One);
        Apply(ConfChangeType.UpdateMember, One with { IsLearner = true });

        Assert.IsType<MembershipResult.Done>(Promote());
    }

    [Fact]
    public void The_membership_is_recovered_from_the_store()
    {
        Apply(ConfChangeType.AddMember, One);
        Apply(ConfChangeType.AddMember, Two);
        Apply(ConfChangeType.RemoveMember, Two);
        var attributes = MemberJson.WriteAttributes("n1", ["http://one:2379"]);
        _store.Set(
            KeyPath.Parse("/0/members/1/attributes"), directory: false, attributes, Expiration.None, nowNs: 0);
        _store.Set(KeyPath.Parse("/0/version"), directory: false, "3.4.0"u8.ToArray(), Expiration.None, nowNs: 0);

        var found = new ClusterMembership(Self, new ClusterState(_store));

        var member = Assert.Single(found.Current.Members.Values);
        Assert.Equal("n1", member.Name);
        Assert.Equal(One.PeerUrls.ToArray(), member.PeerUrls.ToArray());
        Assert.Equal(["http://one:2379"], member.ClientUrls.ToArray());
        Assert.Equal([Two.Id], found.Current.Removed);
        Assert.Equal("3.4.0", found.Current.Version);
    }

    /// <summary>Applies a promotion in the format of etcd 3.4.</summary>
    private MembershipResult Promote() => _membership.Apply(
        new ConfChange
        {
            Type = ConfChangeType.AddMember,
            Member = One.Id,
            Context = """{"id":1,"peerURLs":null,"isPromote":true}"""u8.ToArray(),
        },
        index: 1,
        _etcd,
        nowNs: 0);

    private static MembershipResult.Failed Failed(MembershipFailure failure) => new(failure);

    private MembershipResult Apply(ConfChangeType type, MemberRecord member) => _membership.Apply(
        new ConfChange { Type = type, Member = member.Id, Context = MemberJson.WriteContext(member) }, index: 1, _etcd, nowNs: 0);

    private string ValueAt(string path) => Encoding.UTF8.GetString(_store.Peek(KeyPath.Parse(path))?.Value ?? []);
}
