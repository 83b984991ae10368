using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>The cluster being joined, as its members describe it. Its members include this one.</summary>
internal sealed record JoinedCluster(WalMetadata Identity, Dialect Dialect, ImmutableArray<MemberRecord> Members, ProbedPeers Survey);

/// <summary>Fetches and validates the membership of a running cluster to which this member has been added.</summary>
internal sealed class ClusterJoiner(MemberOptions options, IClusterInquiry inquiry, ILogger logger)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <exception cref="MemberStartException">The cluster is unreachable or does not match the options.</exception>
    public async Task<JoinedCluster> DiscoverAsync(CancellationToken cancellationToken)
    {
        var own = InitialClusterCheck.GetLocalMember(options);
        var remote = await FetchAsync(own, cancellationToken);
        var members = AssignIds(remote);
        var self = members.Single(member => member.Name == own.Name);
        var others = members.Remove(self);
        var survey = await ProbedPeers.TakeAsync(others, inquiry, Timeout, cancellationToken);
        foreach (var silent in others.Where(other => survey.Peers.All(peer => peer.Id != other.Id)))
        {
            MemberLog.NoVersion(logger, silent.Id);
        }

        var dialect = ClusterCompatibility.ChooseDialect(survey.ClusterVersions, options.Dialect);
        return new JoinedCluster(new WalMetadata(self.Id, remote.Id), dialect, members, survey);
    }

    private async Task<RemoteCluster> FetchAsync(InitialMember own, CancellationToken cancellationToken)
    {
        var urls = options.InitialCluster.Where(initialMember => initialMember.Name != own.Name)
            .SelectMany(initialMember => initialMember.PeerUrls).Order(StringComparer.Ordinal).ToArray();

        // A peer that lags has not applied this member's addition yet.
        bool IsCurrent(RemoteCluster cluster) => cluster.Members.Length >= options.InitialCluster.Length;
        var lists = await new ClusterProbe(inquiry, Timeout, cancellationToken).AskUntilAsync(urls, IsCurrent);
        return lists.Clusters.FirstOrDefault(IsCurrent) ?? lists.Clusters.FirstOrDefault() ?? throw new MemberStartException(
            "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given urls "
            + $"({string.Join(", ", urls)}); start the other members first, check that these URLs are right and can be "
            + "reached from here, or use --initial-cluster-state=new to bootstrap a new cluster");
    }

    /// <summary>Assigns the cluster's member IDs to the members listed in --initial-cluster.</summary>
    private ImmutableArray<MemberRecord> AssignIds(RemoteCluster remote)
    {
        var known = remote.Members.OrderBy(FirstUrl, StringComparer.Ordinal).ToArray();
        var listed = options.InitialCluster.ToList();
        if (known.Length != listed.Count)
        {
            throw ValidationError(
                remote,
                $"member count is unequal: --initial-cluster lists {listed.Count} members, the cluster has {known.Length}");
        }

        var members = ImmutableArray.CreateBuilder<MemberRecord>(known.Length);
        foreach (var member in known)
        {
            // Names and their addresses sort differently, so the position tells nothing.
            var match = listed.Find(initialMember => initialMember.PeerUrls.ToHashSet().SetEquals(member.PeerUrls))
                ?? listed.Find(initialMember => PeerUrlSets.AreSame(member.PeerUrls, initialMember.PeerUrls))
                ?? throw ValidationError(
                    remote,
                    $"unmatched member while checking PeerURLs: member {member.Id} has {string.Join(',', member.PeerUrls)}, but "
                    + $"--initial-cluster gives {InitialClusterCheck.Format(options)}");
            listed.Remove(match);
            members.Add(MemberLists.RecordOf(member) with { Name = match.Name, ClientUrls = member.ClientUrls });
        }

        return members.MoveToImmutable();
    }

    private static string? FirstUrl(RemoteMember member) => member.PeerUrls.Order(StringComparer.Ordinal).FirstOrDefault();

    private static MemberStartException ValidationError(RemoteCluster remote, string problem)
    {
        var known = remote.Members.Select(member =>
            $"{(member.Name.Length > 0 ? member.Name : member.Id.ToString())}={string.Join(',', member.PeerUrls)}");
        return new MemberStartException(
            $"error validating peerURLs {{ClusterID:{remote.Id} Members:[{string.Join(' ', known)}]}}: {problem}; add this "
            + "member to the cluster first, and list in --initial-cluster exactly the members that it has");
    }
}
