using Netcd.Agent;

namespace Netcd.Server.Tests.Backup.Agent;

/// <summary>The rows of the table in decision 91, in its order.</summary>
public sealed class ResumptionTests
{
    private static readonly BackupEnd End = new(Cluster: 1, Revision: 5000, new RaftCount(Term: 3, IndexOverRevision: 100), (4001, 250));
    private static readonly EtcdHeader Header = new(Cluster: 1, Term: 3, Revision: 6000);
    private static readonly MemberFacts Member = new() { Header = Header, RaftIndex = 6100 };

    [Fact]
    public void Another_cluster_ID_continues_nothing_whatever_its_revision() =>
        AssertDecides(new Resumption.OtherCluster(), Member with { Header = Header with { Cluster = 2, Revision = 1 } });

    [Fact]
    public void A_lower_revision_or_a_shorter_Raft_log_proves_a_restore()
    {
        AssertDecides(
            new Resumption.NewTimeline("its revision has gone back from 5000 to 4999", IsProven: true),
            Member with { Header = Header with { Revision = 4999, Term = 2 } });
        AssertDecides(new Resumption.NewTimeline("its Raft log has begun again", IsProven: true), Member with { RaftIndex = 6099 });
    }

    [Fact]
    public void A_lower_term_leaves_the_decision_to_a_snapshot() =>
        AssertDecides(new Resumption.BySnapshot(MayBeRestored: true), Member with { Header = Header with { Term = 2 } });

    [Fact]
    public void A_watch_repeats_the_last_revisions_and_the_chain_continues_if_all_are_equal()
    {
        AssertDecides(new Resumption.Watch(From: 4001), Member);
        AssertDecides(new Resumption.Watch(From: 4751), Member with { CompactedRevision = 4750 });
        AssertDecides(new Resumption.SameChain(), Member with { Watched = (QueueOutcome.Empty, 6001) });
        Assert.Equal(new Resumption.Watch(From: 2), Resumption.Decide(End with { Revision = 1, Overlap = (2, 250) }, Member));
    }

    [Fact]
    public void A_repeated_revision_that_differs_ends_the_timeline() => AssertDecides(
        new Resumption.NewTimeline("it has other changes at revision 4500", IsProven: false),
        Member with { Watched = (QueueOutcome.OtherHistory, 4500) });

    [Fact]
    public void A_snapshot_decides_where_a_watch_cannot()
    {
        AssertDecides(new Resumption.BySnapshot(), Member with { Watched = (QueueOutcome.Skipped, 4001) });
        AssertDecides(new Resumption.BySnapshot(), Member with { CompactedRevision = 4751 });
        AssertDecides(new Resumption.BySnapshot(), Member with { NeedsSnapshot = true });
        Assert.Equal(new Resumption.BySnapshot(), Resumption.Decide(End with { Overlap = null }, Member));
        Assert.Equal(new Resumption.BySnapshot(), Resumption.Decide(end: null, Member));
    }

    [Theory]
    [InlineData(3, false)] // The member may be damaged.
    [InlineData(2, true)]
    public void A_snapshot_with_other_keys_ends_the_timeline(ulong term, bool isProven) => AssertDecides(
        new Resumption.NewTimeline("a key differs", isProven),
        Member with { Header = Header with { Term = term }, Snapshot = ("a key differs", HasAllLater: false) });

    [Fact]
    public void A_snapshot_with_the_same_keys_and_all_later_revisions_continues_the_chain() => AssertDecides(
        new Resumption.SameChain(), Member with { Header = Header with { Term = 2 }, Snapshot = (Difference: null, HasAllLater: true) });

    [Fact]
    public void A_snapshot_that_agrees_but_lacks_revisions_begins_a_chain() => AssertDecides(
        new Resumption.NewChain("etcd has compacted its revisions up to 5001."),
        Member with { CompactedRevision = 5001, Snapshot = (Difference: null, HasAllLater: false) });

    private static void AssertDecides(Resumption expected, MemberFacts member) => Assert.Equal(expected, Resumption.Decide(End, member));
}
