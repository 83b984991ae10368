using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>What the other members of <c>--initial-cluster</c> say of an empty member, in one round of requests.</summary>
internal sealed class InitialMemberProbe(
    WalMetadata identity, MemberRecord self, List<MemberRecord> peers, MemberLists lists, WitnessMarkers witnesses, IClusterInquiry inquiry,
    CancellationToken cancellationToken)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>A member whose driver is busy sends its status after a second.</summary>
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(3);

    /// <summary>That which follows from the flags.</summary>
    public WalMetadata Identity => identity;

    public IReadOnlyList<MemberRecord> Running => peers.FindAll(peer => lists.HasAny(peer.PeerUrls));

    public bool HasPeerOfSameCluster => lists.Of(identity.Cluster).FirstUrl is not null;

    private MemberLists OtherClusters => lists.Where(cluster => cluster.Id != identity.Cluster);

    public static async Task<InitialMemberProbe> RunAsync(
        MemberOptions options, WitnessMarkers witnesses, IClusterInquiry inquiry, CancellationToken cancellationToken)
    {
        var (identity, members) = ClusterBootstrap.Plan(options);
        var self = members.Single(member => member.Id == identity.Member);
        var peers = members.Remove(self).ToList();
        var lists = await new ClusterProbe(inquiry, Timeout, cancellationToken)
            .AskUntilAsync(peers.SelectMany(static peer => peer.PeerUrls).Order(StringComparer.Ordinal), static _ => false);
        return new InitialMemberProbe(identity, self, peers, lists, witnesses, inquiry, cancellationToken);
    }

    /// <summary>Returns the first reason against a bootstrap, and the peers behind it.</summary>
    public async Task<(PeerVerdict Verdict, List<MemberRecord> Peers)> JudgeAsync()
    {
        if (peers.FindAll(peer => lists.Knowing(self.Id).HasAny(peer.PeerUrls)) is [_, ..] knowing)
        {
            return (PeerVerdict.Known, knowing);
        }

        if (await FindAllAsync(async peer => await WasRestoredAsync(peer) == true) is [_, ..] restored)
        {
            return (PeerVerdict.Restored, restored);
        }

        if (await FindAllAsync(MayStillHaveDataAsync) is [_, ..] earlier)
        {
            var removing = peers.FindAll(HasRemovedSelf);
            return removing.Count > 0 ? (PeerVerdict.Removed, removing) : (PeerVerdict.KnownEarlier, earlier);
        }

        var listing = OtherClusters.Where(cluster => cluster.Members.Any(IsAtOwnUrl));
        var foreign = await FindAllAsync(async peer => listing.HasAny(peer.PeerUrls) && await HasHadLeaderAsync(peer));
        var hasRunThere = listing.Listed.Any(row => IsAtOwnUrl(row) && !row.ClientUrls.IsEmpty);
        var isRestQuorum = peers.Count + 1 - foreign.Count >= Majority.Of(peers.Count + 1);
        return foreign.Count > 0 && (hasRunThere || isRestQuorum) ? (PeerVerdict.OtherCluster, foreign) : (PeerVerdict.None, []);
    }

    /// <summary>Returns whether a peer runs the cluster of the flags, and has had a leader.</summary>
    public async Task<bool> IsClusterRunningAsync() =>
        await FindAllAsync(async peer => lists.Of(identity.Cluster).HasAny(peer.PeerUrls) && await HasHadLeaderAsync(peer)) is [_, ..];

    private bool IsAtOwnUrl(RemoteMember row) => row.PeerUrls.Intersect(self.PeerUrls).Any();

    private bool HasRemovedSelf(MemberRecord peer) => lists.Of(identity.Cluster)
        .Where(cluster => !cluster.Members.IsEmpty && cluster.Members.All(row => row.Id != self.Id)).HasAny(peer.PeerUrls);

    /// <summary>Whether a peer runs a cluster that was restored from that of the flags; null if its status is missing.</summary>
    private async Task<bool?> WasRestoredAsync(MemberRecord peer) => !OtherClusters.HasAny(peer.PeerUrls) ? false
        : await FetchStatusAsync(peer) is { } status ? status.Netcd?.RestoredFrom?.Split(',').Contains($"{identity.Cluster}") == true
        : null;

    private async Task<bool> MayStillHaveDataAsync(MemberRecord peer)
    {
        if (!witnesses.Contains(identity.Cluster, peer.Id))
        {
            return false;
        }

        if (OtherClusters.HasAny(peer.PeerUrls))
        {
            return await WasRestoredAsync(peer) != false;
        }

        // A peer that has removed this member, or that repairs itself, does not know it either.
        return !lists.Where(cluster => cluster.Members.Any(row => row.Id == self.Id)).HasAny(peer.PeerUrls)
            || await FetchStatusAsync(peer) is null or { Netcd.IsStateDamaged: true };
    }

    /// <summary>A peer whose cluster has no version yet only has wrong flags.</summary>
    private async Task<bool> HasHadLeaderAsync(MemberRecord peer) =>
        Version.TryParse((await inquiry.GetVersionAsync(peer, Timeout, cancellationToken))?.Cluster, out _);

    private Task<PeerStatus?> FetchStatusAsync(MemberRecord peer) =>
        PeerStatusReader.FetchAsync(peer, inquiry, StatusTimeout, cancellationToken);

    private async Task<List<MemberRecord>> FindAllAsync(Func<MemberRecord, Task<bool>> matches) =>
        [.. from pair in peers.Zip(await Task.WhenAll(peers.Select(matches))) where pair.Second select pair.First];
}
