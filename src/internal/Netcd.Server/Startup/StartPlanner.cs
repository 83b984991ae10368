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

/// <summary>Gathers the facts for which the <see cref="StartTable"/> asks, until its step is final. It serves one start.</summary>
internal sealed class StartPlanner(
    MemberOptions options, DataDirectory directory, IClusterInquiry inquiry, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan BootstrapTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>A cluster that is silent for so long is gone. A unit restarts a member within a third of that.</summary>
    private static readonly TimeSpan GoneAfter = TimeSpan.FromSeconds(15);

    private List<MemberRecord> _witnesses = [];
    private long? _waitingSince;

    /// <summary>The other initial members that run, if this one is to bootstrap.</summary>
    public IReadOnlyList<MemberRecord> Running { get; private set; } = [];

    /// <summary>The writes that a forced start takes from the backup.</summary>
    public BackupCatchUp Newer { get; private set; } = BackupCatchUp.None;

    private bool IsWaiting => _waitingSince is { } since && time.GetElapsedTime(since) < GoneAfter;

    /// <summary>Returns the table's final row for a directory with these members and this log; null stands for an empty one.</summary>
    /// <exception cref="MemberStartException">The start is refused.</exception>
    public async Task<(StartStep Step, string? Reason)> PlanAsync(
        StoredMembership? stored, PersistedRaftState log, CancellationToken cancellationToken)
    {
        for (var facts = ReadFacts(stored); ;)
        {
            Invariant.Holds(!directory.Startup.HasBegunWriting);
            switch (StartTable.Choose(facts))
            {
                case (StartStep.AskPeers, _):
                    facts = await (stored is null
                        ? AskInitialMembersAsync(facts, cancellationToken)
                        : AskMembersAsync(facts, stored, cancellationToken));
                    break;
                case (StartStep.WaitAndAskPeers, _):
                    await WaitAsync(facts, cancellationToken);
                    facts = facts with { Peers = PeerVerdict.Unasked };
                    break;
                case (StartStep.ReadBackup, _):
                    Newer = await BackupCatchUp.ReadAsync(options, directory.BackupTimelines, log, time, logger);
                    facts = facts with { Backup = Newer.Lead, Evidence = [Newer.Problem ?? ""] };
                    break;
                case (StartStep.Refuse, var message):
                    _witnesses.ForEach(peer => directory.Witnesses.Add(facts.Identity!.Cluster, peer.Id)); // Set with the witnesses.
                    throw new MemberStartException(message!); // Each refusal has one.
                case var final:
                    return final;
            }
        }
    }

    private StartFacts ReadFacts(StoredMembership? stored) => new()
    {
        HasData = stored is not null,
        Identity = stored?.Identity,
        DataDirectory = options.DataDirectory,
        Joins = options.JoinsExisting,
        Forcing = options.Forcing,
        LastForcing = directory.Markers.WasForcedDespiteQuorum ? Forcing.DespiteQuorum
            : directory.Startup.WasForced ? Forcing.UnlessQuorum
            : Forcing.None,
        HasLostQuorum = directory.Markers.HasLostQuorum,
        HasPeers = stored is { PeerUrls.Count: > 0 },
        VoterCount = stored?.View.Members.Values.Count(static member => !member.IsLearner) ?? 0,
        IsStandby = stored is { Self.IsLearner: true },
        Peers = PeerVerdict.Unasked,
        Backup = BackupLead.Unread,
    };

    private Task WaitAsync(StartFacts facts, CancellationToken cancellationToken)
    {
        if (_waitingSince is null && facts.HasData)
        {
            MemberLog.WaitsBeforeForcingAgain(logger);
        }
        else if (_waitingSince is null)
        {
            MemberLog.WaitsBesideOtherCluster(logger, facts.Evidence[0]);
        }

        if (_waitingSince is null || facts.Peers == PeerVerdict.OtherCluster)
        {
            _waitingSince = time.GetTimestamp();
        }

        return Task.Delay(BootstrapTimeout, time, cancellationToken);
    }

    /// <summary>Adds whether the other initial members know this empty one, or run another cluster that lists it.</summary>
    private async Task<StartFacts> AskInitialMembersAsync(StartFacts facts, CancellationToken cancellationToken)
    {
        var (identity, members) = ClusterBootstrap.Plan(options);
        var self = members.Single(member => member.Id == identity.Member);
        var peers = members.Remove(self).ToList();
        var lists = await new ClusterProbe(inquiry, BootstrapTimeout, cancellationToken)
            .AskUntilAsync(peers.SelectMany(static peer => peer.PeerUrls).Order(StringComparer.Ordinal), static _ => false);
        Running = peers.FindAll(peer => lists.HasAny(peer.PeerUrls));
        _witnesses = peers.FindAll(peer => lists.Knowing(self.Id).HasAny(peer.PeerUrls));
        var others = lists.Where(cluster => cluster.Id != identity.Cluster);
        var listing = others.Where(cluster => cluster.Members.Any(IsAtOwnUrl));
        var earlier = await FindAllAsync(MayStillHaveDataAsync);
        var foreign = await FindAllAsync(async peer => listing.HasAny(peer.PeerUrls) && await HasHadLeaderAsync(peer));
        var hasRunThere = listing.Listed.Any(row => IsAtOwnUrl(row) && !row.ClientUrls.IsEmpty);
        return facts with
        {
            Identity = identity,
            Peers = _witnesses.Count > 0 ? PeerVerdict.Known
                : earlier.Count > 0 ? PeerVerdict.KnownEarlier
                : foreign.Count > 0 && (hasRunThere || members.Length - foreign.Count >= Majority.Of(members.Length))
                    ? PeerVerdict.OtherCluster
                : PeerVerdict.None,
            Evidence = lists.Knowing(self.Id).FirstUrl is { } url ? [url] : [.. earlier.Concat(foreign).Select(peer => peer.PeerUrls[0])],
            MayPeersReturn = IsWaiting && lists.Of(identity.Cluster).FirstUrl is null,
        };

        bool IsAtOwnUrl(RemoteMember row) => row.PeerUrls.Intersect(self.PeerUrls).Any();

        // A peer that has removed this member, or that repairs itself, does not know it either.
        async Task<bool> MayStillHaveDataAsync(MemberRecord peer) =>
            directory.Witnesses.Contains(identity.Cluster, peer.Id) && !others.HasAny(peer.PeerUrls)
            && (!lists.Where(cluster => cluster.Members.Any(row => row.Id == self.Id)).HasAny(peer.PeerUrls)
                || await PeerStatusReader.FetchAsync(peer, inquiry, BootstrapTimeout, cancellationToken)
                    is null or { Netcd.IsStateDamaged: true });

        // A peer whose cluster has no version yet only has wrong flags.
        async Task<bool> HasHadLeaderAsync(MemberRecord peer) =>
            Version.TryParse((await inquiry.GetVersionAsync(peer, BootstrapTimeout, cancellationToken))?.Cluster, out _);

        async Task<List<MemberRecord>> FindAllAsync(Func<MemberRecord, Task<bool>> matches) =>
            [.. from pair in peers.Zip(await Task.WhenAll(peers.Select(matches))) where pair.Second select pair.First];
    }

    /// <summary>Adds whether the running members have a quorum with this one, and whether this process runs on a copy.</summary>
    private async Task<StartFacts> AskMembersAsync(StartFacts facts, StoredMembership stored, CancellationToken cancellationToken)
    {
        // No other process can listen at this one's address, and this member does not serve yet.
        var own = new OwnAddresses(options, inquiry, cancellationToken);
        var probe = new ClusterProbe(
            async url => await own.ListensAtAsync(url) ? null : await inquiry.GetMembersAsync(url, Timeout, cancellationToken));
        var lists = await probe.AskClusterAsync(stored.Identity, stored.PeerUrls);
        var self = lists.Members.FirstOrDefault(member => member.Id == stored.Identity.Member);
        var urls = self?.PeerUrls ?? stored.Self?.PeerUrls ?? [];
        var pointsHere = await own.IncludeAnyAsync(urls);
        var running = lists.Members.Where(member => !member.IsLearner && lists.HasAny(member.PeerUrls));
        return facts with
        {
            Peers = lists.HaveQuorumWith(stored.Identity.Member) ? PeerVerdict.Quorum
                : self is null && lists.Members.Count > 0 ? PeerVerdict.Removed
                : PeerVerdict.None,
            Evidence = [.. running.Select(static member => member.Name is "" ? $"{member.Id}" : member.Name).Order(StringComparer.Ordinal)],
            MayPeersReturn = _waitingSince is null || IsWaiting,
            MayBeCopy = !pointsHere,
            IsCopy = !(pointsHere || own.MatchWildcard(urls))
                || (self is not null && (await probe.AskAsync(urls)).Of(stored.Identity.Cluster).HasAny(urls)),
        };
    }
}
