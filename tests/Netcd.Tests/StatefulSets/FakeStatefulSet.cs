using Netcd.Raft;
using Netcd.Server.Options;
using Netcd.Server.Startup.Pods;
using Netcd.Transport.Inquiry;

namespace Netcd.Tests.StatefulSets;

/// <summary>
/// Each letter is a pod with a claim: <c>*</c> is the one that decides. <c>e</c> waits and is empty, <c>o</c> waits with old data,
/// <c>m</c> waits with a member, and <c>?</c> is silent. <c>v</c> is a voter, <c>l</c> a learner, <c>s</c> a sole member, and <c>x</c> a
/// voter of another cluster. <c>u</c> is silent, and its claim has no volume. Pod N has the member ID N + 1.
/// </summary>
internal sealed class FakeStatefulSet(string pods, List<string> effects) : IStatefulSetApi, ISiblings
{
    public static readonly StatefulSetPod First = StatefulSetPod.Parse("s-0", "http://s-0.d:2380")!;
    public static readonly ClusterId Cluster = new(1);

    /// <summary>Null if Kubernetes does not respond.</summary>
    public int? Replicas { get; init; }

    /// <summary>What responds at URLs other than the pods'.</summary>
    public Dictionary<string, SiblingState> Elsewhere { get; } = [];

    public int ProbeCount { get; private set; }

    public StatefulSetPod Self => First.Sibling(pods.IndexOf('*', StringComparison.Ordinal));

    public MemberOptions Options => new() { Name = Self.Name, DataDirectory = "/data", AdvertisePeerUrls = [Self.PeerUrl] };

    public Task<ApiResult<int>> ReadReplicasAsync(CancellationToken cancellationToken) => Task.FromResult(
        Replicas is { } replicas ? new ApiResult<int>(replicas, Failure: null) : new ApiFailure("Kubernetes is down", IsTransient: true));

    public Task<ApiResult<IReadOnlyDictionary<int, VolumeClaim>>> ListClaimsAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new ApiResult<IReadOnlyDictionary<int, VolumeClaim>>(
            pods.Index().ToDictionary(pod => pod.Index, pod => new VolumeClaim($"data-s-{pod.Index}", pod.Item == 'u')), Failure: null));

    public Task<SiblingState> ProbeAsync(StatefulSetPod pod, string peerUrl, CancellationToken cancellationToken)
    {
        ProbeCount++;
        return Task.FromResult(
            First.SiblingAt(peerUrl) is { } there && there.PeerUrl == peerUrl
                ? StateOf(there) with { Pod = pod, Volume = there == pod ? StateOf(there).Volume : null }
                : Elsewhere.GetValueOrDefault(peerUrl, new(pod)));
    }

    public Task<Placement> RegisterAsync(string clientUrl, CancellationToken cancellationToken)
    {
        effects.Add($"join {clientUrl}");
        return Task.FromResult<Placement>(new Placement.Start(Forcing.None));
    }

    private SiblingState StateOf(StatefulSetPod pod) => pods.ElementAtOrDefault(pod.Ordinal) switch
    {
        'e' => new(pod, Volume: VolumeContent.Empty),
        'o' => new(pod, Volume: VolumeContent.OldData),
        'm' => new(pod, Volume: VolumeContent.Member),
        'v' or 'l' => new(pod, new(Cluster, [.. pods.Select(MemberOf)])),
        's' => new(pod, new(Cluster, [MemberOf('v', pod.Ordinal)])),
        'x' => new(pod, new(new ClusterId(2), [.. pods.Select(MemberOf)])),
        _ => new(pod),
    };

    private static RemoteMember MemberOf(char kind, int ordinal) => new()
    {
        Id = new MemberId((ulong)ordinal + 1),
        Name = $"s-{ordinal}",
        PeerUrls = [First.Sibling(ordinal).PeerUrl],
        ClientUrls = [$"http://s-{ordinal}.d:2379"],
        IsLearner = kind == 'l',
    };
}
