using Netcd.Raft;
using Netcd.Server.Cluster;

namespace Netcd.Server.Tests.Membership;

/// <summary>The rules of etcd 3.4 for --strict-reconfig-check.</summary>
public class QuorumGuardTests
{
    private static readonly MemberId Self = new(1);

    [Theory]
    [InlineData("1", MembershipFailure.NotEnoughStarted)] // No write could commit until the second member starts.
    [InlineData("1 2 3", null)]
    [InlineData("1 2 3?", MembershipFailure.NotEnoughStarted)] // Four members would need a quorum of three.
    [InlineData("1 2?", MembershipFailure.NotEnoughStarted)]
    [InlineData("1 2 3-", MembershipFailure.Unhealthy)]
    [InlineData("1 2 3!", MembershipFailure.Unhealthy)] // Only recently connected.
    public void Adding_a_voter(string members, MembershipFailure? expected)
    {
        var cluster = new Cluster(members);

        Assert.Equal(expected, QuorumGuard.ValidateAddVoter(cluster.View, Self, cluster.ConnectedFor)?.Failure);
    }

    [Theory]
    [InlineData("1", null)]
    [InlineData("1 2 3-", null)] // Two of three are a quorum.
    [InlineData("1 2 3!", null)]
    [InlineData("1 2- 3-", MembershipFailure.Unhealthy)]
    [InlineData("1 2 3- 4-", MembershipFailure.Unhealthy)]
    public void Adding_a_learner(string members, MembershipFailure? expected)
    {
        var cluster = new Cluster(members);

        var obstacle = QuorumGuard.ValidateAddLearner(cluster.View, Self, cluster.ConnectedFor);

        Assert.Equal(expected, obstacle?.Failure);
        Assert.NotEqual("", obstacle?.Explanation);
    }

    [Theory]
    [InlineData("1 2 3", 3, null)]
    [InlineData("1 2 3-", 3, null)] // It is down, so the quorum does not depend on it.
    [InlineData("1 2 3-", 2, MembershipFailure.Unhealthy)]
    [InlineData("1 2 3?", 2, MembershipFailure.NotEnoughStarted)]
    [InlineData("1", 1, MembershipFailure.NotEnoughStarted)]
    [InlineData("1 2 3 4 5-", 2, null)]
    [InlineData("1 2 3- 4 5-", 2, MembershipFailure.Unhealthy)]
    [InlineData("1 2- 3~", 3, null)] // A learner has no vote.
    public void Removing_a_member(string members, ulong target, MembershipFailure? expected)
    {
        var cluster = new Cluster(members);

        Assert.Equal(expected, QuorumGuard.ValidateRemove(
            new MemberId(target), cluster.View, Self, cluster.ConnectedFor)?.Failure);
    }

    /// <summary>
    /// Parses a list of member numbers with suffixes: ? never started, - is down, ! has been up for one second, ~ is a learner.
    /// </summary>
    private sealed class Cluster
    {
        private readonly Dictionary<MemberId, TimeSpan?> _connectedFor = [];

        public Cluster(string members)
        {
            foreach (var text in members.Split(' '))
            {
                var id = new MemberId(ulong.Parse(text[..1], System.Globalization.CultureInfo.InvariantCulture));
                var name = text.EndsWith('?') ? "" : text;
                View = View with
                {
                    Members = View.Members.Add(id, new MemberRecord
                    {
                        Id = id,
                        Name = name,
                        IsLearner = text.EndsWith('~'),
                    }),
                };
                _connectedFor[id] = text.EndsWith('-') ? null : TimeSpan.FromSeconds(text.EndsWith('!') ? 1 : 60);
            }
        }

        public ClusterView View { get; private set; } = ClusterView.Empty;

        public TimeSpan? ConnectedFor(MemberId member) => _connectedFor[member];
    }
}
