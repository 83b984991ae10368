using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Versions;
using Netcd.Store.V2;

namespace Netcd.Server.Tests.Membership;

public sealed class ClusterStateTests
{
    private static readonly MemberId Second = new(2);

    private readonly V2Store _store = new();

    [Theory]
    [InlineData("3.5.0", 2, null, null, false)] // Up to 3.5, the limit is one.
    [InlineData("3.6.0", 1, null, null, false)]
    [InlineData("3.6.0", 2, null, null, true)] // An etcd's entry: the flag decides.
    [InlineData("3.6.0", 1, 2, null, true)] // A netcd's entry names its limit.
    [InlineData("3.6.0", 2, 1, null, false)]
    [InlineData("3.6.0", 1, null, true, true)] // A replay: db has the outcome.
    [InlineData("3.6.0", 2, null, false, false)]
    public void A_second_learner(string version, int flag, int? entryLimit, bool? isInDb, bool isAdded)
    {
        var state = new ClusterState(_store) { LearnersMax = flag };
        if (isInDb is { } isStored)
        {
            state.Load(new StoredCluster(Index: 9, isStored ? [Second] : [], Version.Parse(version), Downgrade: null));
        }

        state.Apply(new ClusterCommand.SetVersion(version), nowNs: 0);
        AddLearner(state, new MemberId(1), limit: null);

        Assert.Equal(isAdded, AddLearner(state, Second, entryLimit) is MembershipResult.Done);
    }

    [Theory]
    [InlineData("3.5.0", null)] // etcd 3.5 decides anew.
    [InlineData("3.7.0", "3.7.0")]
    public void A_restored_directory_has_its_version_only_in_db(string stored, string? version)
    {
        var state = new ClusterState(_store);
        AddLearner(state, Second, limit: null);

        state.Load(new StoredCluster(Index: 1, [Second], Version.Parse(stored), Downgrade: null));

        Assert.Equal(version, state.View.Version);
    }

    [Fact]
    public void Stores_with_different_indexes_are_equal_after_the_record_of_the_way_back()
    {
        var state = new ClusterState(_store);
        AddLearner(state, Second, limit: null);
        for (var start = 0; start < 5; start++)
        {
            state.Apply(new ClusterCommand.SetAttributes(Second, MemberJson.WriteAttributes("b", ["http://b:2379"])), nowNs: 0);
        }

        var ofEtcd = ClusterState.CreateV2Store(state.View);
        var (before, record) = (_store.CurrentIndex, V2Rollback.RequestAlignment(ofEtcd));
        Assert.NotEqual(before, ofEtcd.CurrentIndex);

        V2Rollback.Align(_store, state, record, entryIndex: 7);
        V2Rollback.Align(ofEtcd, new ClusterState(ofEtcd), record, entryIndex: 7);

        Assert.Equal(_store.CurrentIndex, ofEtcd.CurrentIndex);
        Assert.True(_store.CurrentIndex > before);
        Assert.Equal("b", new ClusterState(_store).View.Members[Second].Name);
    }

    [Theory]
    [InlineData("""{"target-version":"3.5.0","enabled":true}""", true)]
    [InlineData("""{"target-version":"","enabled":false}""", false)]
    public void A_downgrade_is_stored_as_by_etcd(string json, bool isEnabled)
    {
        var job = DowngradeJob.Parse(System.Text.Encoding.UTF8.GetBytes(json));

        Assert.Equal((isEnabled, json), (job.IsEnabled, System.Text.Encoding.UTF8.GetString(job.ToJson())));
    }

    private static MembershipResult AddLearner(ClusterState state, MemberId id, int? limit)
    {
        var learner = new MemberRecord { Id = id, PeerUrls = [$"http://{id}:2380"], IsLearner = true };
        var context = limit is { } max ? MemberJson.WriteContext(learner, max) : MemberJson.WriteContext(learner);
        return state.Apply(
            new ConfChange { Type = ConfChangeType.AddLearner, Member = id, Context = context }, index: 5, etcd: null, nowNs: 0);
    }
}
