using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>
/// Refuses --force-new-cluster for a healthy cluster. The flag is easily left over from a recovery, and the other members would learn
/// from this one that they were removed, and exit.
/// </summary>
internal sealed class ForceNewClusterGuard(MemberOptions options, IClusterInquiry inquiry)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <param name="identity">The member ID and cluster ID.</param>
    /// <param name="known">The membership in the data directory, which may be stale.</param>
    /// <param name="wasForced">Whether the previous start also had the flag.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    /// <exception cref="MemberStartException">
    /// The member's peer URLs point here, and either the running members form a quorum with it, or other members joined after the
    /// previous forced start.
    /// </exception>
    public async Task CheckAsync(
        WalMetadata identity, ClusterView known, bool wasForced, CancellationToken cancellationToken)
    {
        await CheckNoQuorumAsync(identity, known, cancellationToken);
        if (wasForced)
        {
            await CheckNoneJoinedAsync(identity, known, cancellationToken);
        }
    }

    private async Task CheckNoQuorumAsync(WalMetadata identity, ClusterView known, CancellationToken cancellationToken)
    {
        var peers = known.Members.Values.Where(member => member.Id != identity.Member);
        var responses = await Task.WhenAll(peers.Select(
            member => QueryAsync(identity.Cluster, member.PeerUrls, cancellationToken)));
        var current = responses.FirstOrDefault(response => response is not null);
        var self = current?.Members.FirstOrDefault(member => member.Id == identity.Member);
        if (current is null || self is null)
        {
            return; // The others are unreachable or have already removed this member.
        }

        var voters = current.Members.Where(member => !member.IsLearner).ToArray();
        var others = voters.Where(member => member != self).ToArray();
        var running = await Task.WhenAll(others.Select(async member =>
            await QueryAsync(identity.Cluster, member.PeerUrls, cancellationToken) is not null));
        var healthy = others.Where((_, i) => running[i]).Select(NameOf).Order(StringComparer.Ordinal).ToArray();
        var availableVoters = healthy.Length + (voters.Length - others.Length); // This member would vote, too.
        if (healthy.Length > 0 && availableVoters >= Majority.Of(voters.Length)
            && await QueryAsync(identity.Cluster, self.PeerUrls, cancellationToken) is null // If it responds, this process runs on a copy.
            && await PointsHereAsync(self.PeerUrls, cancellationToken))
        {
            var members = healthy.Length == 1 ? "1 other member" : $"{healthy.Length} other members";
            throw new MemberStartException(
                $"--force-new-cluster is refused: {members} of cluster {identity.Cluster} ({string.Join(", ", healthy)}) can elect a "
                + "leader with this one; they would be removed from it, and what only they have would be lost. Take "
                + "--force-new-cluster away, and this member continues with them. If it must leave them, add "
                + "--force-despite-quorum; nothing was changed.");
        }
    }

    /// <summary>Relies on the local membership only: after a power failure all members start at once, and none responds yet.</summary>
    private async Task CheckNoneJoinedAsync(WalMetadata identity, ClusterView known, CancellationToken cancellationToken)
    {
        var joined = known.Members.Values.Where(member => member.Id != identity.Member)
            .Select(NameOf).Order(StringComparer.Ordinal).ToArray();
        if (joined.Length > 0 && known.Members.TryGetValue(identity.Member, out var self)
            && await PointsHereAsync(self.PeerUrls, cancellationToken))
        {
            throw new MemberStartException(
                $"--force-new-cluster is refused: it was already used at the last start, and {string.Join(", ", joined)} joined since; "
                + "they would be removed, and what only they have would be lost. Take --force-new-cluster away, and this member "
                + "continues with them. If they are lost for good, add --force-despite-quorum; nothing was changed.");
        }
    }

    private async Task<RemoteCluster?> QueryAsync(
        ClusterId cluster, IEnumerable<string> peerUrls, CancellationToken cancellationToken)
    {
        var responses = await Task.WhenAll(peerUrls.Select(async url => await IsLocalUrlAsync(url, cancellationToken)
            ? null // No other process can listen there, and this member is not serving yet.
            : await inquiry.GetMembersAsync(url, Timeout, cancellationToken)));
        return responses.FirstOrDefault(response => response?.Id == cluster);
    }

    private async Task<bool> IsLocalUrlAsync(string url, CancellationToken cancellationToken) =>
        (await ResolveAsync([url], cancellationToken)).Intersect(
            await ResolveAsync(options.ListenPeerUrls, cancellationToken)).Any();

    /// <summary>Whether one of the URLs points to this member. Forcing a copy of the directory at another address is harmless.</summary>
    private async Task<bool> PointsHereAsync(IEnumerable<string> peerUrls, CancellationToken cancellationToken)
    {
        var targets = await ResolveAsync(peerUrls, cancellationToken);
        var own = await ResolveAsync([.. options.AdvertisePeerUrls ?? [], .. options.ListenPeerUrls], cancellationToken);
        return targets.Intersect(own).Any() || options.ListenPeerUrls.Select(ParseOrNull).Any(
            listened => listened is { Host: "0.0.0.0" or "[::]" } && peerUrls.Any(url => ParseOrNull(url)?.Port == listened.Port));
    }

    private async Task<IEnumerable<string>> ResolveAsync(IEnumerable<string> urls, CancellationToken cancellationToken) =>
        (await Task.WhenAll(urls.Select(url => inquiry.ResolveAsync(url, cancellationToken)))).SelectMany(addresses => addresses);

    private static Uri? ParseOrNull(string url) => Uri.TryCreate(url, UriKind.Absolute, out var parsed) ? parsed : null;

    private static string NameOf(RemoteMember member) => member.Name.Length > 0 ? member.Name : member.Id.ToString();

    /// <summary>Falls back to the ID and URLs: without a snapshot, names are unknown until the log is applied.</summary>
    private static string NameOf(MemberRecord member) =>
        member.IsStarted ? member.Name : $"{member.Id} at {string.Join(',', member.PeerUrls)}";
}
