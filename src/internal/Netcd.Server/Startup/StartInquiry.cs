using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>What the other initial members say of an empty one.</summary>
/// <param name="Verdict">Their verdict.</param>
/// <param name="Url">The URL that has given it.</param>
/// <param name="Running">Those that run.</param>
/// <param name="IsFounded">Whether one runs the cluster that the flags describe.</param>
internal sealed record InitialPeers(PeerVerdict Verdict, string Url, IReadOnlyCollection<MemberRecord> Running, bool IsFounded);

/// <summary>Asks the peers of a starting member for the findings of the <see cref="StartTable"/>.</summary>
internal sealed class StartInquiry(MemberOptions options, IClusterInquiry inquiry)
{
    private static readonly TimeSpan BootstrapTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>A cluster that is silent for so long is gone. A unit restarts a member within a third of that.</summary>
    private static readonly TimeSpan GoneAfter = TimeSpan.FromSeconds(15);

    public static bool HasRun(RemoteCluster cluster, MemberId id) =>
        cluster.Members.Any(member => member.Id == id && !member.ClientUrls.IsEmpty);

    /// <summary>Asks the other initial members.</summary>
    /// <remarks>
    /// Beside another cluster that lists this member, it waits until a peer has bootstrapped the new cluster, or the other one is gone.
    /// </remarks>
    public async Task<InitialPeers> AskInitialMembersAsync(
        ClusterBootstrap bootstrap, WitnessMarkers witnesses, TimeProvider time, ILogger logger, CancellationToken cancellationToken)
    {
        var peers = await AskOnceAsync(bootstrap, witnesses, cancellationToken);
        if (peers.Verdict != PeerVerdict.OtherCluster)
        {
            return peers;
        }

        MemberLog.WaitsBesideOtherCluster(logger, peers.Url);
        var seenAt = time.GetTimestamp();
        while (peers.Verdict == PeerVerdict.OtherCluster
            || (peers is { Verdict: PeerVerdict.None, IsFounded: false } && time.GetElapsedTime(seenAt) < GoneAfter))
        {
            if (peers.Verdict == PeerVerdict.OtherCluster)
            {
                seenAt = time.GetTimestamp();
            }

            await Task.Delay(BootstrapTimeout, time, cancellationToken);
            peers = await AskOnceAsync(bootstrap, witnesses, cancellationToken);
        }

        return peers;
    }

    /// <summary>Adds whether the running members have a quorum with this one, and whether this process runs on a copy.</summary>
    /// <param name="found">What the flags and the files say.</param>
    /// <param name="identity">The member ID and cluster ID.</param>
    /// <param name="known">The membership in the data directory, which may be stale.</param>
    /// <param name="cancellationToken">Cancels the queries.</param>
    /// <returns>The findings, and the names of the other voters that run.</returns>
    public async Task<(StartFindings Found, string[] Running)> AskMembersAsync(
        StartFindings found, WalMetadata identity, ClusterView known, CancellationToken cancellationToken)
    {
        var responses = await Task.WhenAll(known.Members.Remove(identity.Member).Values.Select(
            member => QueryAsync(identity.Cluster, member.PeerUrls, cancellationToken)));
        var current = responses.FirstOrDefault(response => response is not null)?.Members ?? [];
        var self = current.FirstOrDefault(member => member.Id == identity.Member);
        var voters = current.Where(member => self is not null && !member.IsLearner).ToArray();
        var others = Array.FindAll(voters, member => member != self);
        var ofOthers = await Task.WhenAll(others.Select(member => QueryAsync(identity.Cluster, member.PeerUrls, cancellationToken)));
        string[] running =
        [
            .. others.Where((_, position) => ofOthers[position] is not null)
                .Select(static member => member.Name is "" ? $"{member.Id}" : member.Name).Order(StringComparer.Ordinal),
        ];
        var hasQuorum = running.Length > 0 && running.Length + (voters.Length - others.Length) >= Majority.Of(voters.Length);
        var urls = self?.PeerUrls ?? known.Members.GetValueOrDefault(identity.Member)?.PeerUrls ?? [];
        var pointsHere = await PointsHereAsync(urls, cancellationToken);
        found = found with
        {
            Peers = hasQuorum ? PeerVerdict.Quorum : self is null && !current.IsEmpty ? PeerVerdict.Removed : PeerVerdict.None,
            MayBeCopy = !pointsHere,
            IsCopy = !(pointsHere || MatchesWildcard(urls))
                || (self is not null && await QueryAsync(identity.Cluster, urls, cancellationToken) is not null),
        };
        return (found, running);
    }

    /// <summary>Asks the members until they have a quorum with this one, or are gone.</summary>
    public async Task<StartFindings> WaitForQuorumAsync(
        StartFindings found, WalMetadata identity, ClusterView known, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var startedAt = time.GetTimestamp(); found.Peers == PeerVerdict.None && time.GetElapsedTime(startedAt) < GoneAfter;)
        {
            await Task.Delay(BootstrapTimeout, time, cancellationToken);
            (found, _) = await AskMembersAsync(found, identity, known, cancellationToken);
        }

        return found;
    }

    private async Task<InitialPeers> AskOnceAsync(ClusterBootstrap bootstrap, WitnessMarkers witnesses, CancellationToken cancellationToken)
    {
        var (identity, members) = bootstrap;
        var self = members.Single(member => member.Id == identity.Member);
        var running = new Dictionary<MemberId, MemberRecord>();
        var foreign = new SortedDictionary<MemberId, string>();
        var earlier = members.Where(peer => witnesses.Contains(identity.Cluster, peer.Id)).ToList();
        string? knownAt = null;
        var (isListed, isFounded) = (false, false);
        foreach (var (peer, url) in members.Where(peer => peer.Id != self.Id)
            .SelectMany(static peer => peer.PeerUrls, static (peer, url) => (peer, url)).OrderBy(pair => pair.url, StringComparer.Ordinal))
        {
            if (await inquiry.GetMembersAsync(url, BootstrapTimeout, cancellationToken) is not { } cluster)
            {
                continue; // Probably not started yet.
            }

            if (HasRun(cluster, self.Id))
            {
                witnesses.Add(identity.Cluster, peer.Id);
                knownAt ??= url;
                continue;
            }

            if (earlier.Contains(peer) && (cluster.Id != identity.Cluster || await HasBegunAnewAsync(peer, cluster)))
            {
                earlier.Remove(peer);
            }

            running[peer.Id] = peer;
            isFounded |= cluster.Id == identity.Cluster;

            // A cluster without a version has never had a leader: that peer only has wrong flags.
            var listed = cluster.Members.FirstOrDefault(member => member.PeerUrls.Intersect(self.PeerUrls).Any());
            if (cluster.Id != identity.Cluster && listed is not null
                && Version.TryParse((await inquiry.GetVersionAsync(url, BootstrapTimeout, cancellationToken))?.Cluster, out _))
            {
                foreign[peer.Id] = url;
                isListed |= !listed.ClientUrls.IsEmpty;
            }
        }

        return knownAt is not null ? new InitialPeers(PeerVerdict.Known, knownAt, [], isFounded)
            : earlier is [var witness, ..] ? new InitialPeers(PeerVerdict.KnownEarlier, witness.PeerUrls[0], [], isFounded)
            : foreign.Count > 0 && (isListed || members.Length - foreign.Count >= Majority.Of(members.Length))
                ? new InitialPeers(PeerVerdict.OtherCluster, foreign.Values.First(), [], isFounded)
            : new InitialPeers(PeerVerdict.None, "", running.Values, isFounded);

        // A peer that has removed this member, or that repairs itself, does not know it either.
        async Task<bool> HasBegunAnewAsync(MemberRecord peer, RemoteCluster cluster) => cluster.Members.Any(member => member.Id == self.Id)
            && await PeerStatusReader.FetchAsync(peer, inquiry, BootstrapTimeout, cancellationToken)
                is { Netcd: not { IsStateDamaged: true } };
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
        return targets.Intersect(own).Any() || peerUrls.Intersect(options.AdvertisePeerUrls ?? []).Any(); // DNS may be down.
    }

    private bool MatchesWildcard(IEnumerable<string> peerUrls) => options.ListenPeerUrls.Select(ParseOrNull).Any(
        listened => listened is { Host: "0.0.0.0" or "[::]" } && peerUrls.Any(url => ParseOrNull(url)?.Port == listened.Port));

    private async Task<IEnumerable<string>> ResolveAsync(IEnumerable<string> urls, CancellationToken cancellationToken) =>
        (await Task.WhenAll(urls.Select(url => inquiry.ResolveAsync(url, cancellationToken)))).SelectMany(addresses => addresses);

    private static Uri? ParseOrNull(string url) => Uri.TryCreate(url, UriKind.Absolute, out var parsed) ? parsed : null;
}
