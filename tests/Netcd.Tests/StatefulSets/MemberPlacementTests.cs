using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Server.Startup.Pods;
using Netcd.StatefulSets;

namespace Netcd.Tests.StatefulSets;

/// <summary>A pod without a member. <see cref="FakeStatefulSet"/> explains the letters.</summary>
public sealed class MemberPlacementTests
{
    private readonly List<string> _effects = [];

    [Theory]
    [InlineData("*", 1, "found")]
    [InlineData("*ee", 3, "found")]
    [InlineData("*eu", 3, "found")]
    [InlineData("*ueue", 5, "found")]
    [InlineData("*v?", 3, "join http://s-1.d:2379")] // Pod 0 has lost its volume.
    [InlineData("*?v", 1, "join http://s-2.d:2379")] // A member beyond the replicas is a cluster too.
    [InlineData("lv*", 3, "join http://s-1.d:2379")]
    public async Task An_empty_pod_founds_only_among_empty_ones_and_otherwise_joins(string pods, int replicas, string effect)
    {
        await CreatePlacement(pods, replicas).TryPlaceAsync(round: 0, CancellationToken.None);

        Assert.Equal([effect], _effects);
    }

    [Theory]
    [InlineData("*e?", 3, "s-2 has not said that its volume is empty")]
    [InlineData("*uu", 3, "s-1 has not said")]
    [InlineData("*eeu?", 5, "s-4 has not said")]
    [InlineData("*eo", 3, "s-2 keeps the data of a former member")]
    [InlineData("*em", 3, "s-2 has a member that is yet to start")]
    [InlineData("*", null, "Kubernetes is down")]
    [InlineData("*??", 1, "the claim data-s-2 has no pod")]
    [InlineData("*", 3, "s-1 has not said")] // Its claim is yet to be created.
    [InlineData("e*e", 3, "s-0 must found")]
    [InlineData("?*e", 3, "Those with data must start")]
    [InlineData("vx*", 3, "different clusters")]
    [InlineData("?l*", 3, "no voter serves clients")]
    [InlineData("vv*", 2, "scaled to 2 pods")]
    [InlineData("*", 0, "scaled to 0 pods")]
    public async Task A_pod_in_doubt_waits_and_says_why(string pods, int? replicas, string reason)
    {
        var placement = await CreatePlacement(pods, replicas).TryPlaceAsync(round: 0, CancellationToken.None);

        Assert.Contains(reason, Assert.IsType<Placement.Wait>(placement).Reason, StringComparison.Ordinal);
        Assert.Empty(_effects);
    }

    [Fact]
    public async Task Pod_0_founds_no_cluster_over_its_own_old_data()
    {
        var placement = CreatePlacement("*", replicas: 1, VolumeContent.OldData);

        var doubt = Assert.IsType<Placement.Wait>(await placement.TryPlaceAsync(round: 0, CancellationToken.None));

        Assert.Contains("s-0 keeps the data", doubt.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_attempt_joins_through_the_next_voter()
    {
        var placement = CreatePlacement("vv*", replicas: 3);

        await placement.TryPlaceAsync(round: 0, CancellationToken.None);
        await placement.TryPlaceAsync(round: 1, CancellationToken.None);

        Assert.Equal(["join http://s-0.d:2379", "join http://s-1.d:2379"], _effects);
    }

    [Theory]
    [InlineData("a-b-12", "https://a-b-12.h.ns.svc:2380", "https://a-b-1.h.ns.svc:2380", 1)]
    [InlineData("a-0", "http://a-0.h:2380", "http://a-01.h:2380", null)]
    [InlineData("a-0", "http://a-0.h:2380", "http://a-b-1.h:2380", null)]
    [InlineData("a-0", "http://a-0.h:2380", "http://a-1.other:2380", null)]
    [InlineData("a-0", "http://a-0.h:2380", "http://a-1", null)]
    public void Only_a_URL_of_the_same_StatefulSet_names_a_sibling(string name, string url, string other, int? ordinal) =>
        Assert.Equal(ordinal, StatefulSetPod.Parse(name, url)!.SiblingAt(other)?.Ordinal);

    [Fact]
    public void The_response_of_a_waiting_pod_counts_for_no_other_pod() => Assert.All(Enum.GetValues<VolumeContent>(), volume =>
    {
        var response = WaitingPodApi.Describe(FakeStatefulSet.First, volume) + "\n";

        Assert.Equal(volume, WaitingPodApi.Parse(FakeStatefulSet.First, response));
        Assert.Null(WaitingPodApi.Parse(FakeStatefulSet.First.Sibling(1), response));
    });

    private MemberPlacement CreatePlacement(string pods, int? replicas, VolumeContent volume = VolumeContent.Empty)
    {
        var set = new FakeStatefulSet(pods, _effects) { Replicas = replicas };
        return new MemberPlacement(set.Self, set.Options, set, set, NullLogger.Instance)
        {
            Volume = volume,
            PrepareBootstrap = () =>
            {
                _effects.Add("found");
                return null;
            },
        };
    }
}
