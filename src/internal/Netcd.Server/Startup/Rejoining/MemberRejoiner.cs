using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup.Rejoining;

/// <summary>
/// Implements --rejoin for a member that was removed from a running cluster or has lost its data directory. Registers it with the
/// cluster, moves the old data aside, and joins with an empty directory.
/// </summary>
/// <remarks>
/// Does nothing if the member is in the cluster and has its directory, so the flag can stay set. Each step is idempotent and can be
/// repeated after a crash.
/// </remarks>
public sealed class MemberRejoiner(
    IRejoinClient cluster, MemberOptions options, IFileSystem files, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromMinutes(2);

    /// <summary>How long to wait for a member that starts together with others. A member with data waits longer for a response.</summary>
    private static readonly TimeSpan ShortRetryTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ShortRequestTimeout = TimeSpan.FromSeconds(10);

    /// <summary>How long the cluster may need to notice that a machine is gone: twice the timeout of a silent peer connection.</summary>
    private static readonly TimeSpan FailureDetectionTimeout = TimeSpan.FromSeconds(10);

    private readonly OfflineDataDirectory _directory = new(files, options.Paths);
    private bool _wasClusterDown;

    /// <summary>Returns whether a listed member is known to be running.</summary>
    public required Func<RemoteMember, CancellationToken, Task<bool>> IsRunningAsync { get; init; }

    /// <summary>Returns null once a quorum has confirmed a read, otherwise the reason to retry.</summary>
    public required Func<CancellationToken, Task<string?>> CheckQuorumAsync { get; init; }

    /// <summary>Pods take turns to join. A pod starts only once its volumes are mounted, so a missing log is certainly lost.</summary>
    private bool IsPod { get; init; }

    /// <summary>Creates the rejoiner of a pod. No other process has a pod's name, and each of its lists proves a quorum.</summary>
    public static MemberRejoiner ForPod(
        IRejoinClient cluster, MemberOptions options, IFileSystem files, TimeProvider time, ILogger logger) =>
        new(cluster, options, files, time, logger)
        {
            IsPod = true,
            IsRunningAsync = static (_, _) => Task.FromResult(false),
            CheckQuorumAsync = static _ => Task.FromResult<string?>(null),
        };

    /// <summary>Returns whether a member goes on without --rejoin after a problem with that flag. One with data does.</summary>
    public static bool StartsDespite(string problem, MemberOptions options, IFileSystem files, ILogger logger)
    {
        var hasMember = new OfflineDataDirectory(files, options.Paths).HasMember();
        if (hasMember)
        {
            MemberLog.StartsWithoutRejoin(logger, problem);
        }

        return hasMember;
    }

    /// <summary>Returns the options with which a member joins a cluster that lists it.</summary>
    public static MemberOptions JoinOptionsOf(MemberOptions options, RemoteCluster listed)
    {
        var peerUrls = OwnPeerUrls.Choose(options, listed.Members);
        return options with
        {
            JoinsExisting = true,
            AdvertisePeerUrls = peerUrls,
            InitialCluster =
            [
                .. listed.Members.Select(member => new InitialMember(
                    member.PeerUrls.Intersect(peerUrls).Any() ? options.Name : member.Id.ToString(), member.PeerUrls)),
            ],
        };
    }

    /// <summary>Like <see cref="PrepareAsync"/>, but returns null if the member has data and cannot rejoin.</summary>
    /// <remarks>The cluster may need this very member to respond. If it was removed, its peers will say so.</remarks>
    public async Task<RemoteCluster?> TryPrepareAsync(CancellationToken cancellationToken)
    {
        if (!_directory.HasMember())
        {
            return await PrepareAsync(cancellationToken);
        }

        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(PeerTimeouts.Extend(ShortRequestTimeout, options.ElectionTimeout));
        RemoteCluster? listed = null;
        string? reason;
        try
        {
            reason = await TryForAsync(ShortRetryTimeout, () => cluster.PingAsync(timeout.Token), MemberLog.RejoinWaits, timeout.Token);
            listed = reason is null ? await cluster.ListAsync(timeout.Token) : null;
        }
        catch (Exception failure) when (failure is MemberStartException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            reason = timeout.IsCancellationRequested ? $"no member list within {ShortRequestTimeout.TotalSeconds} s" : failure.Message;
        }

        if (listed is null)
        {
            MemberLog.StartsWithoutRejoin(logger, reason!); // There is a list or a reason.
            return null;
        }

        try
        {
            return await RejoinAsync(listed, cancellationToken);
        }
        catch (MemberStartException failure)
        {
            MemberLog.IgnoresRejoin(logger, failure.Message); // The list may be stale, or another cluster's.
            return null;
        }
    }

    /// <summary>Prepares the rejoin, and returns the cluster, which then lists this member.</summary>
    /// <exception cref="MemberStartException">Rejoining is not possible. No data was moved in that case.</exception>
    public async Task<RemoteCluster> PrepareAsync(CancellationToken cancellationToken) =>
        await RejoinAsync(await WaitForListAsync(cancellationToken), cancellationToken);

    private static PeerVerdict VerdictOf(WalMetadata? identity, RemoteCluster listed) =>
        identity is null ? PeerVerdict.None
        : identity.Cluster != listed.Id ? PeerVerdict.OtherCluster
        : listed.Members.Any(member => member.Id == identity.Member) ? PeerVerdict.Known
        : PeerVerdict.Removed;

    private async Task<RemoteCluster> RejoinAsync(RemoteCluster listed, CancellationToken cancellationToken)
    {
        var identity = _directory.ReadIdentity();
        var facts = new StartFacts { HasData = identity is not null, Identity = identity, DataDirectory = options.DataDirectory };
        var (step, refusal) =
            StartTable.Choose(facts with { Rejoins = true, Peers = VerdictOf(identity, listed), Evidence = [$"{listed.Id}"] });
        if (step == StartStep.Refuse)
        {
            throw new MemberStartException(refusal!); // Each refusal has one.
        }

        if (identity is not null && step == StartStep.Continue)
        {
            MemberLog.NothingToRejoin(logger, identity.Member, listed.Id);
            if (ListLearnersElsewhere(listed).FirstOrDefault(member => member.Id == identity.Member) is { } self)
            {
                MemberLog.RejoinedAtOtherUrl(logger, self.Id, string.Join(',', self.PeerUrls));
            }

            return listed;
        }

        await RegisterAsync(identity, listed, cancellationToken);
        var current = await WaitForListAsync(cancellationToken);
        var wasListStale = VerdictOf(identity, current) == PeerVerdict.Known;
        foreach (var aside in wasListStale ? [] : _directory.MoveAside(time.GetUtcNow()))
        {
            MemberLog.PutAside(logger, aside);
        }

        return current;
    }

    private async Task<RemoteCluster> WaitForListAsync(CancellationToken cancellationToken)
    {
        RemoteCluster? listed = null;
        await WaitForClusterAsync(async () => await cluster.PingAsync(cancellationToken) ?? await TryListAsync(), cancellationToken);
        return listed!; // The last attempt has set it.

        async Task<string?> TryListAsync()
        {
            try
            {
                listed = await cluster.ListAsync(cancellationToken);
                return null;
            }
            catch (NoLeaderException failure)
            {
                return failure.Message;
            }
        }
    }

    /// <summary>Ensures that the cluster lists a new, unstarted member at this member's peer URLs.</summary>
    private async Task RegisterAsync(WalMetadata? identity, RemoteCluster listed, CancellationToken cancellationToken)
    {
        var peerUrls = OwnPeerUrls.Choose(options, listed.Members);
        var own = listed.Members.FirstOrDefault(IsAtOwnUrl);
        await ReportNamesakesAsync(listed.Members.Where(member => member != own), cancellationToken);
        if (own is { Name: "" })
        {
            return; // Already added, manually or by an interrupted start.
        }

        if (!IsPod && _directory.FindMissingLog() is { } wal)
        {
            throw new MemberStartException(
                $"--rejoin: {wal} holds no log, but {options.DataDirectory} has a member's state; nothing was changed. Give the --wal-dir "
                + "with which it was started before, and check that it is mounted. If the log is lost, move the data directory away "
                + "and start again");
        }

        var urlList = string.Join(',', peerUrls);
        if (own is not null && identity is not null)
        {
            throw new MemberStartException(
                $"--rejoin: {urlList} belongs to member {own.Id} ({own.Name}), which has started with another data directory "
                + $"than {options.DataDirectory}; start it with that one, or move this one away if that one is lost");
        }

        if (own is not null)
        {
            await RequireReplaceableAsync(own, cancellationToken);
            MemberLog.ReplacesLost(logger, own.Id, options.DataDirectory);
            await RetryAsync(TryRemoveAsync, MemberLog.RejoinIsRefused, cancellationToken);
        }

        var asStandby = own is { IsLearner: true } && !AutoPromotionMark.IsOn(own.Id);
        await RetryAsync(TryAddAsync, MemberLog.RejoinIsRefused, cancellationToken);
        MemberLog.Registered(logger, urlList);

        bool IsAtOwnUrl(RemoteMember member) => member.PeerUrls.Intersect(peerUrls).Any();

        async Task<string?> TryAddAsync()
        {
            if (await cluster.AddAsync(peerUrls, asStandby, cancellationToken) is not { } reason)
            {
                return null;
            }

            // Only this wait advises a recovery, which would harm a cluster that has a leader.
            await WaitForClusterAsync(() => CheckQuorumAsync(cancellationToken), cancellationToken);

            // The cluster adds no member while it waits for another, which may be this one from a start with a mistyped URL.
            return ListLearnersElsewhere(listed).FirstOrDefault(one => one.Name is "" || one.Name == options.Name) is not { } learner
                ? reason
                : $"{reason} (learner {learner.Id} at {string.Join(',', learner.PeerUrls)} is not promoted yet. Only if it is this member "
                    + $"with a wrong peer URL, run: ETCDCTL_API=3 netcdctl member remove {learner.Id})";
        }

        // A list from before the election may be stale, or may not show the role.
        async Task<string?> TryRemoveAsync()
        {
            await WaitForQuorumAsync(cancellationToken);
            own = (await WaitForListAsync(cancellationToken)).Members.FirstOrDefault(IsAtOwnUrl) ?? own;
            await RequireReplaceableAsync(own, cancellationToken);
            return await cluster.RemoveAsync(own.Id, cancellationToken);
        }
    }

    /// <summary>Returns the learners that wait for their promotion, and that have other peer URLs than this process.</summary>
    private IEnumerable<RemoteMember> ListLearnersElsewhere(RemoteCluster listed) => listed.Members.Where(member => !IsPod
        && member.IsLearner && AutoPromotionMark.IsOn(member.Id) && member != OwnPeerUrls.FindMember(options, listed.Members));

    /// <summary>
    /// A removal that is sent without a quorum waits in the cluster, and would hit the very member whose start restores the quorum.
    /// </summary>
    private async Task WaitForQuorumAsync(CancellationToken cancellationToken)
    {
        await WaitForClusterAsync(() => CheckQuorumAsync(cancellationToken), cancellationToken);
        if (_wasClusterDown && !IsPod)
        {
            _wasClusterDown = false;
            await Task.Delay(ShortRetryTimeout, time, cancellationToken); // After a power cut, the members start together.
            await RetryAsync(() => CheckQuorumAsync(cancellationToken), MemberLog.RejoinWaits, cancellationToken);
        }
    }

    /// <summary>A single request can also wait for an election, so its duration shows that the cluster was down.</summary>
    private async Task WaitForClusterAsync(Func<Task<string?>> request, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        await RetryAsync(request, MemberLog.RejoinWaits, cancellationToken);
        _wasClusterDown |= time.GetElapsedTime(start) >= RetryInterval;
    }

    /// <summary>Logs the stopped members that have this name at other URLs. Only the operator knows whether they are lost.</summary>
    private async Task ReportNamesakesAsync(IEnumerable<RemoteMember> others, CancellationToken cancellationToken)
    {
        foreach (var namesake in others.Where(member => member.Name == options.Name))
        {
            if (!await IsRunningAsync(namesake, cancellationToken))
            {
                MemberLog.NamesakeStays(logger, namesake.Id, string.Join(',', namesake.PeerUrls));
            }
        }
    }

    /// <summary>Refuses to replace a member that is running, or has another name: this process then has a copy of its flags.</summary>
    private async Task RequireReplaceableAsync(RemoteMember own, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (await IsRunningAsync(own, cancellationToken))
        {
            if (time.GetElapsedTime(start) > PeerTimeouts.Extend(FailureDetectionTimeout, options.ElectionTimeout))
            {
                throw new MemberStartException(
                    $"--rejoin: member {own.Id} ({own.Name}) has the peer URL {string.Join(',', own.PeerUrls)}, and is running; nothing "
                    + "was changed. Give a new member its own --name and --initial-advertise-peer-urls. To replace that member, "
                    + "stop it first");
            }

            await Task.Delay(RetryInterval, time, cancellationToken);
        }

        if (!IsPod && own.Name.Length > 0 && own.Name != options.Name)
        {
            throw new MemberStartException(
                $"--rejoin: the peer URL {string.Join(',', own.PeerUrls)} belongs to member {own.Id} ({own.Name}), but this member is "
                + $"named {options.Name}; nothing was changed. Give a new member its own --initial-advertise-peer-urls. To replace that "
                + $"member, take its --name, or first run: ETCDCTL_API=3 netcdctl member remove {own.Id}");
        }
    }

    /// <summary>The others may start later, and members that rejoin together take turns.</summary>
    private async Task RetryAsync(Func<Task<string?>> attempt, Action<ILogger, string> logWait, CancellationToken cancellationToken)
    {
        if (await TryForAsync(RetryTimeout, attempt, logWait, cancellationToken) is { } reason)
        {
            throw new MemberStartException($"--rejoin: {reason}, for {RetryTimeout.TotalMinutes} minutes; nothing was changed here");
        }
    }

    /// <summary>Returns null once an attempt succeeds, or else why the last has failed.</summary>
    private async Task<string?> TryForAsync(
        TimeSpan timeout, Func<Task<string?>> attempt, Action<ILogger, string> logWait, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        for (var isFirst = true; await attempt() is { } reason; isFirst = false)
        {
            if (time.GetElapsedTime(start) > timeout)
            {
                return reason;
            }

            if (isFirst)
            {
                var log = IsPod ? MemberLog.PodQueues : logWait;
                log(logger, reason);
            }

            await Task.Delay(RetryInterval, time, cancellationToken);
        }

        return null;
    }
}
