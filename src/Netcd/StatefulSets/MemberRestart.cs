using Netcd.Rejoining;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.Server.Startup;

namespace Netcd.StatefulSets;

/// <summary>Decides whether a pod starts the member on its volume. It never asks Kubernetes.</summary>
/// <remarks>
/// A member that the volume lists at this pod starts without a request. Any other may be a copy, which would dial the original's peers
/// under the original's ID.
/// </remarks>
/// <param name="self">This pod.</param>
/// <param name="options">The options that the flags give.</param>
/// <param name="stored">What the volume holds; null if it cannot be read, which the start reports.</param>
/// <param name="siblings">Reaches the others.</param>
internal sealed class MemberRestart(StatefulSetPod self, MemberOptions options, StoredMembership? stored, ISiblings siblings)
{
    /// <summary>Runs before a copy becomes a cluster. Returns null, or a reason why it must not use the backup.</summary>
    public required Func<Placement.Wait?> CheckBackup { get; init; }

    /// <inheritdoc cref="MemberPlacement.TryPlaceAsync"/>
    public async Task<Placement> TryPlaceAsync(int round, CancellationToken cancellationToken)
    {
        if (stored?.Self is not { } member)
        {
            return new Placement.Start(await ResumeJoinAsync(cancellationToken));
        }

        if (member.PeerUrls.Any(self.IsNamedBy))
        {
            return new Placement.Start(options);
        }

        // Another chart may have used another name for this pod.
        var there = await ProbeAsync(member.PeerUrls, cancellationToken);
        if (there.Any(static response => response.Volume is not null))
        {
            return new Placement.Start(options);
        }

        // Neither a survivor nor a sole member has peers to dial. The quorum that would object to a survivor is the original's.
        var isAlone = stored.View.Members.Count == 1 && there.All(response => response.Cluster?.Id != stored.Identity.Cluster);
        return options.ForceNewCluster || isAlone
            ? (Placement?)CheckBackup() ?? new Placement.Start(options with { ForceDespiteQuorum = true })
            : await FollowOthersAsync(stored, member, round, cancellationToken);
    }

    /// <summary>Returns options with which a first join that was interrupted can go on.</summary>
    private async Task<MemberOptions> ResumeJoinAsync(CancellationToken cancellationToken)
    {
        var listing = (await ProbeSiblingsAsync(cancellationToken)).Select(static sibling => sibling.Cluster)
            .FirstOrDefault(cluster => cluster?.Members.Any(member => member.PeerUrls.Contains(self.PeerUrl)) == true);
        return listing is null
            ? options
            : MemberRejoiner.JoinOptionsOf(
                options, listing.Members.Select(member => new ListedMember(member.Id, member.Name, member.PeerUrls)));
    }

    /// <summary>Starts if the member was moved here while it was down, and joins a sibling that has made a cluster of its copy.</summary>
    private async Task<Placement> FollowOthersAsync(
        StoredMembership volume, MemberRecord member, int round, CancellationToken cancellationToken)
    {
        var pods = Array.FindAll(await ProbeSiblingsAsync(cancellationToken), IsOfThisCluster);
        var peers = await ProbeAsync(volume.View.Members.Remove(member.Id).Values.SelectMany(peer => peer.PeerUrls), cancellationToken);
        if (pods.Concat(peers.Where(IsOfThisCluster)).SelectMany(static other => other.Cluster!.Members)
            .Any(listed => listed.Id == member.Id && listed.PeerUrls.Any(self.IsNamedBy)))
        {
            return new Placement.Start(options);
        }

        string[] voters =
        [
            .. pods.Where(pod => pod.Cluster!.Members.All(listed => listed.Id != member.Id)).SelectMany(static pod => pod.VoterClientUrls),
        ];
        return voters.Length > 0
            ? await siblings.RegisterAsync(voters[round % voters.Length], cancellationToken)
            : new Placement.Wait(
                $"its volume belongs to the member at {string.Join(',', member.PeerUrls)}, and this pod is {self.PeerUrl}. To make a "
                + $"cluster of copied volumes, set the chart's value survivor={self.Sibling(0).Name} (--force-new-cluster-pod) and delete "
                + "that pod: see docs/helm.md");

        bool IsOfThisCluster(SiblingState other) => other.Cluster?.Id == volume.Identity.Cluster;
    }

    private Task<SiblingState[]> ProbeSiblingsAsync(CancellationToken cancellationToken) => Task.WhenAll(
        self.SiblingsAmong(Enumerable.Range(0, Math.Max(3, stored?.View.Members.Count ?? 0)))
            .Select(pod => siblings.ProbeAsync(pod, pod.PeerUrl, cancellationToken)));

    /// <summary>A response has a volume only if its URL leads to this pod.</summary>
    private Task<SiblingState[]> ProbeAsync(IEnumerable<string> peerUrls, CancellationToken cancellationToken) =>
        Task.WhenAll(peerUrls.Select(url => siblings.ProbeAsync(self, url, cancellationToken)));
}
