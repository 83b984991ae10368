using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Gathers the facts for which the <see cref="StartTable"/> asks, until its step is final. It serves one start.</summary>
internal sealed class StartPlanner(
    MemberOptions options, DataDirectory directory, IClusterInquiry inquiry, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>A cluster that is silent for so long is gone. A unit restarts a member within a third of that.</summary>
    private static readonly TimeSpan GoneAfter = TimeSpan.FromSeconds(15);

    private long? _waitingSince;

    /// <summary>The other initial members that run, if this one is to bootstrap.</summary>
    public IReadOnlyList<MemberRecord> Running { get; private set; } = [];

    /// <summary>The writes that a forced start takes from the backup.</summary>
    public BackupCatchUp Newer { get; private set; } = BackupCatchUp.None;

    private bool IsWaiting => _waitingSince is { } since && time.GetElapsedTime(since) < GoneAfter;

    /// <summary>Returns the table's final row for a directory with these members and this log; null stands for an empty one.</summary>
    /// <exception cref="MemberStartException">The start is refused.</exception>
    /// <exception cref="StartDeferredException">The member must wait.</exception>
    public async Task<(StartStep Step, string? Reason)> PlanAsync(
        StoredMembership? stored, PersistedRaftState log, CancellationToken cancellationToken)
    {
        using var ownBackup = new OwnBackupSearch(options, time, logger);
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
                case (StartStep.ReleaseAndWait, var reason):
                    throw new StartDeferredException(facts.Peers, reason!); // Each such wait has one.
                case (StartStep.WaitAndAskPeers, _):
                    await WaitAsync(facts, cancellationToken);
                    facts = facts with { Peers = PeerVerdict.Unasked };
                    break;
                case (StartStep.ReadBackup, _) when facts is { HasData: false, Identity: { } identity }:
                    var (lead, cluster) = await ownBackup.ReadAsync(identity, cancellationToken);

                    // The peers may have elected a leader and begun that backup since they were asked.
                    facts = cluster is null
                        ? facts with { Backup = lead }
                        : facts with { Backup = lead, BackupCluster = cluster, Peers = PeerVerdict.Unasked };
                    break;
                case (StartStep.WaitForBackup, _):
                    await ownBackup.WaitAsync(cancellationToken);
                    facts = facts with { Backup = BackupLead.Unread, Peers = PeerVerdict.Unasked };
                    break;
                case (StartStep.ReadBackup, _):
                    Newer = await BackupCatchUp.ReadAsync(options, directory.BackupTimelines, log, time, logger);
                    facts = facts with { Backup = Newer.Lead, Evidence = [Newer.Problem ?? ""] };
                    break;
                case (StartStep.Refuse, var message):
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
        HasPeers = stored is { PeerUrls.Count: > 0 },
        IsStandby = stored is { Self.IsLearner: true },
        Peers = PeerVerdict.Unasked,
        Backup = BackupLead.Unread,
    };

    private Task WaitAsync(StartFacts facts, CancellationToken cancellationToken)
    {
        if (_waitingSince is null)
        {
            MemberLog.WaitsBesideOtherCluster(logger, facts.Evidence[0]);
        }

        if (_waitingSince is null || facts.Peers == PeerVerdict.OtherCluster)
        {
            _waitingSince = time.GetTimestamp();
        }

        return Task.Delay(RetryInterval, time, cancellationToken);
    }

    /// <summary>Adds whether the other initial members know this empty one, or run another cluster that it must not split.</summary>
    private async Task<StartFacts> AskInitialMembersAsync(StartFacts facts, CancellationToken cancellationToken)
    {
        var probe = await InitialMemberProbe.RunAsync(options, directory.Witnesses, inquiry, cancellationToken);
        var (verdict, peers) = await probe.JudgeAsync();
        if (verdict is PeerVerdict.Known or PeerVerdict.Restored)
        {
            peers.ForEach(peer => directory.Witnesses.Add(probe.Identity.Cluster, peer.Id));
        }

        Running = probe.Running;
        return facts with
        {
            Identity = probe.Identity,
            Peers = verdict,
            Evidence = [.. peers.Select(static peer => peer.PeerUrls[0]).Order(StringComparer.Ordinal)],
            MayPeersReturn = IsWaiting && !probe.HasPeerOfSameCluster,
            IsClusterRunning = options.Archive is not null && await probe.IsClusterRunningAsync(),
        };
    }

    /// <summary>Adds whether the running members have a quorum with this one, and whether this process runs on a copy.</summary>
    private async Task<StartFacts> AskMembersAsync(StartFacts facts, StoredMembership stored, CancellationToken cancellationToken)
    {
        // No other process can listen at this one's address, and this member does not serve yet.
        var own = new OwnAddresses(options, inquiry, cancellationToken);
        var probe = new ClusterProbe(
            async url => await own.ListensAtAsync(url) ? null : await inquiry.GetMembersAsync(url, Timeout, cancellationToken));
        var responses = await probe.AskAsync(stored.PeerUrls);
        var lists = await probe.AddLaterMembersAsync(responses, stored.Identity, stored.PeerUrls);
        var self = lists.Members.FirstOrDefault(member => member.Id == stored.Identity.Member);
        var urls = self?.PeerUrls ?? stored.Self?.PeerUrls ?? [];
        var pointsHere = await own.IncludeAnyAsync(urls);
        var running = lists.Members.Where(member => !member.IsLearner && lists.HasAny(member.PeerUrls));
        return facts with
        {
            Peers = lists.HaveQuorumWith(stored.Identity.Member) ? PeerVerdict.Quorum
                : self is null && lists.Members.Count > 0 ? PeerVerdict.Removed
                : responses.Clusters.Any(cluster => cluster.Id != stored.Identity.Cluster) ? PeerVerdict.OtherCluster
                : PeerVerdict.None,
            Evidence = [.. running.Select(static member => member.Name is "" ? $"{member.Id}" : member.Name).Order(StringComparer.Ordinal)],
            MayBeCopy = !pointsHere,
            IsCopy = !(pointsHere || own.MatchWildcard(urls))
                || (self is not null && (await probe.AskAsync(urls)).Of(stored.Identity.Cluster).HasAny(urls)),
        };
    }
}
