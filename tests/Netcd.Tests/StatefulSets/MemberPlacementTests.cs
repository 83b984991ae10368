using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Raft;
using Netcd.Server.Options;
using Netcd.StatefulSets;
using Netcd.Transport.Inquiry;

namespace Netcd.Tests.StatefulSets;

/// <summary>
/// Each letter of a case is a pod with a claim: <c>*</c> is the empty pod that decides. <c>e</c> waits and is empty, <c>o</c> waits with
/// old data, <c>?</c> is silent, <c>v</c> is a voter, <c>l</c> a learner, and <c>x</c> a voter of another cluster.
/// </summary>
public sealed class MemberPlacementTests
{
    private static readonly StatefulSetPod First = StatefulSetPod.Parse("s-0", "http://s-0.d:2380")!;

    private readonly List<string> _effects = [];

    [Theory]
    [InlineData("*", 1, "found")]
    [InlineData("*ee", 3, "found")]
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
    [InlineData("*eo", 3, "s-2 keeps the data of a former member")]
    [InlineData("*??", 1, "the claim data-s-2 has no pod")]
    [InlineData("*", 3, "s-1 has not said")] // Its claim is yet to be created.
    [InlineData("e*e", 3, "s-0 must found")]
    [InlineData("?*e", 3, "Those with data must start")]
    [InlineData("vx*", 3, "different clusters")]
    [InlineData("?l*", 3, "no voter serves clients")]
    [InlineData("vv*", 2, "scaled to 2 pods")]
    [InlineData("*", 0, "scaled to 0 pods")]
    public async Task A_pod_in_doubt_waits_and_says_why(string pods, int replicas, string reason)
    {
        var doubt = await Assert.ThrowsAsync<IOException>(() => CreatePlacement(pods, replicas).TryPlaceAsync(0, CancellationToken.None));

        Assert.Contains(reason, doubt.Message, StringComparison.Ordinal);
        Assert.Empty(_effects);
    }

    [Fact]
    public async Task Pod_0_founds_no_cluster_over_its_own_old_data()
    {
        var placement = CreatePlacement("*", replicas: 1, isEmpty: false);

        var doubt = await Assert.ThrowsAsync<IOException>(() => placement.TryPlaceAsync(round: 0, CancellationToken.None));

        Assert.Contains("s-0 keeps the data", doubt.Message, StringComparison.Ordinal);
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
    [InlineData("v*?", true)]
    [InlineData("?*?", false)]
    public async Task A_restart_needs_no_Kubernetes_and_can_finish_an_interrupted_join(string pods, bool canJoin)
    {
        var options = await CreatePlacement(pods, replicas: null).ResumeAsync(CancellationToken.None);

        Assert.Equal(canJoin, options.JoinsExisting);
        Assert.Empty(_effects);
    }

    [Theory]
    [InlineData("a-b-12", "https://a-b-12.h.ns.svc:2380", "https://a-b-1.h.ns.svc:2380", 1)]
    [InlineData("a-0", "http://a-0.h:2380", "http://a-01.h:2380", null)]
    [InlineData("a-0", "http://a-0.h:2380", "http://a-b-1.h:2380", null)]
    [InlineData("a-0", "http://a-0.h:2380", "http://a-1.other:2380", null)]
    [InlineData("a-0", "http://a-0.h:2380", "http://a-1", null)]
    public void Only_a_URL_of_the_same_StatefulSet_names_a_sibling(string name, string url, string other, int? ordinal) =>
        Assert.Equal(ordinal, StatefulSetPod.Parse(name, url)!.SiblingAt(other)?.Ordinal);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_response_of_a_waiting_pod_counts_for_no_other_pod(bool isEmpty)
    {
        var response = WaitingPodApi.Describe(First, isEmpty) + "\n";

        Assert.Equal(isEmpty, WaitingPodApi.Parse(First, response));
        Assert.Null(WaitingPodApi.Parse(First.Sibling(1), response));
    }

    private MemberPlacement CreatePlacement(string pods, int? replicas, bool isEmpty = true)
    {
        var self = First.Sibling(pods.IndexOf('*', StringComparison.Ordinal));
        var options = new MemberOptions { Name = self.Name, DataDirectory = "/data", AdvertisePeerUrls = [self.PeerUrl] };
        var set = new FakeStatefulSet(pods, replicas, options, _effects);
        return new MemberPlacement(self, options, set, set, TimeProvider.System, NullLogger.Instance)
        {
            IsEmpty = isEmpty,
            PrepareFounding = () => _effects.Add("found"),
        };
    }

    private sealed class FakeStatefulSet(string pods, int? replicas, MemberOptions options, List<string> effects)
        : IStatefulSetApi, ISiblings
    {
        public Task<int> ReadReplicasAsync(CancellationToken cancellationToken) =>
            Task.FromResult(replicas ?? throw new InvalidOperationException("Kubernetes was asked."));

        public Task<IReadOnlyDictionary<int, string>> ListClaimsAsync(CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyDictionary<int, string>>(
                Enumerable.Range(0, pods.Length).ToDictionary(ordinal => ordinal, ordinal => $"data-s-{ordinal}"));

        public Task<SiblingState> ProbeAsync(StatefulSetPod pod, CancellationToken cancellationToken) =>
            Task.FromResult(pods.ElementAtOrDefault(pod.Ordinal) switch
            {
                'e' => new SiblingState(pod, IsEmpty: true),
                'o' => new SiblingState(pod, IsEmpty: false),
                'v' or 'l' => new SiblingState(pod, ClusterOf(id: 1)),
                'x' => new SiblingState(pod, ClusterOf(id: 2)),
                _ => new SiblingState(pod),
            });

        public Task<MemberOptions> RegisterAsync(string clientUrl, CancellationToken cancellationToken)
        {
            effects.Add($"join {clientUrl}");
            return Task.FromResult(options);
        }

        private RemoteCluster ClusterOf(ulong id) => new(new ClusterId(id), [.. pods.Select((kind, ordinal) => new RemoteMember
        {
            Id = new MemberId((ulong)ordinal + 1),
            Name = $"s-{ordinal}",
            PeerUrls = [First.Sibling(ordinal).PeerUrl],
            ClientUrls = [$"http://s-{ordinal}.d:2379"],
            IsLearner = kind == 'l',
        })]);
    }
}
