using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Startup;
using Netcd.Transport;

namespace Netcd.Rejoining;

/// <summary>
/// Implements --rejoin for a member that was removed from a running cluster or has lost its data directory. Registers it with the
/// cluster, moves the old data aside, and joins with an empty directory.
/// </summary>
/// <remarks>
/// Does nothing if the member is in the cluster and has its directory, so the flag can stay set. Each step is idempotent and can be
/// repeated after a crash.
/// </remarks>
internal sealed class MemberRejoiner(
    IRejoinClient cluster, MemberOptions options, IFileSystem files, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromMinutes(2);

    /// <summary>How long a member with data waits for a peer that starts together with it, and for a response.</summary>
    private static readonly TimeSpan ShortRetryTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ShortRequestTimeout = TimeSpan.FromSeconds(10);

    private readonly ImmutableArray<string> _peerUrls = options.AdvertisePeerUrls ?? [];
    private readonly OfflineDataDirectory _directory = DirectoryOf(options, files);

    /// <summary>Logs why a step has to be repeated.</summary>
    public Action<ILogger, string> LogWait { get; init; } = HostLog.RejoinWaits;

    /// <summary>Whether a missing log is certainly lost. A pod does not start before its volumes are mounted.</summary>
    public bool AreDisksMounted { get; init; }

    /// <inheritdoc cref="OfflineDataDirectory.HasMember"/>
    public static bool HasMember(MemberOptions options, IFileSystem files) => DirectoryOf(options, files).HasMember();

    /// <summary>Returns the options with which a member joins a cluster that lists it.</summary>
    public static MemberOptions JoinOptionsOf(MemberOptions options, IEnumerable<ListedMember> members) => options with
    {
        JoinsExisting = true,
        InitialCluster =
        [
            .. members.Select(member => new InitialMember(
                member.PeerUrls.Intersect(options.AdvertisePeerUrls ?? []).Any() ? options.Name : member.Id.ToString(), member.PeerUrls)),
        ],
    };

    /// <summary>Like <see cref="PrepareAsync"/>, but returns null if the member has data and cannot rejoin.</summary>
    /// <remarks>The cluster may need this very member to respond. If it was removed, its peers will say so.</remarks>
    public async Task<MemberOptions?> TryPrepareAsync(CancellationToken cancellationToken)
    {
        if (!_directory.HasMember())
        {
            return await PrepareAsync(cancellationToken);
        }

        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(PeerTimeouts.Extend(ShortRequestTimeout, options.ElectionTimeout));
        (ClusterId Id, ImmutableArray<ListedMember> Members) listed = default;
        string? reason;
        try
        {
            reason = await TryForAsync(ShortRetryTimeout, () => cluster.PingAsync(timeout.Token), timeout.Token);
            listed = reason is null ? await cluster.ListAsync(timeout.Token) : default;
        }
        catch (Exception failure) when (failure is MemberStartException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            reason = timeout.IsCancellationRequested ? $"no member list within {ShortRequestTimeout.TotalSeconds} s" : failure.Message;
        }

        if (reason is not null)
        {
            HostLog.StartsWithoutRejoin(logger, reason);
            return null;
        }

        try
        {
            return await RejoinAsync(listed.Id, listed.Members, cancellationToken);
        }
        catch (MemberStartException failure)
        {
            HostLog.IgnoresRejoin(logger, failure.Message); // The list may be stale, or another cluster's.
            return null;
        }
    }

    /// <summary>Prepares the rejoin and returns the options to start with.</summary>
    /// <exception cref="MemberStartException">Rejoining is not possible. No data was moved in that case.</exception>
    public async Task<MemberOptions> PrepareAsync(CancellationToken cancellationToken)
    {
        // After a power failure the cluster may start later than this member.
        var (id, members) = await WaitForListAsync(cancellationToken);
        return await RejoinAsync(id, members, cancellationToken);
    }

    private static PeerVerdict VerdictOf(WalMetadata? identity, ClusterId id, ImmutableArray<ListedMember> members) =>
        identity is null ? PeerVerdict.None
        : identity.Cluster != id ? PeerVerdict.OtherCluster
        : members.Any(member => member.Id == identity.Member) ? PeerVerdict.Known
        : PeerVerdict.Removed;

    private static OfflineDataDirectory DirectoryOf(MemberOptions options, IFileSystem files) =>
        new(files, new DataDirectoryOptions { Path = options.DataDirectory, WalPath = options.WalDirectory });

    private async Task<MemberOptions> RejoinAsync(ClusterId id, ImmutableArray<ListedMember> members, CancellationToken cancellationToken)
    {
        var identity = _directory.ReadIdentity();
        var verdict = VerdictOf(identity, id, members);

        // Another cluster's directory is nothing to join this one with.
        var hasData = verdict is PeerVerdict.Known or PeerVerdict.Removed;
        var (step, _) = StartTable.Choose(new StartFindings { HasData = hasData, Rejoins = true, Peers = verdict });
        if (step == StartStep.Refuse)
        {
            throw new MemberStartException(DescribeOtherCluster(identity, id));
        }

        if (identity is not null && step == StartStep.Continue)
        {
            HostLog.NothingToRejoin(logger, identity.Member, id);
            return JoinOptionsOf(options, members);
        }

        await RegisterAsync(identity, members, cancellationToken);
        var current = await WaitForListAsync(cancellationToken);
        if (VerdictOf(identity, current.Id, current.Members) == PeerVerdict.Known)
        {
            return JoinOptionsOf(options, current.Members); // The first list was stale.
        }

        foreach (var aside in _directory.MoveAside(time.GetUtcNow()))
        {
            HostLog.PutAside(logger, aside);
        }

        return JoinOptionsOf(options, current.Members);
    }

    private string DescribeOtherCluster(WalMetadata? identity, ClusterId running) =>
        $"--rejoin: the data directory {options.DataDirectory} belongs to cluster {identity?.Cluster}, and the one "
        + $"that is running is {running}; if it is the right one, move the directory away and start again";

    private async Task<(ClusterId Id, ImmutableArray<ListedMember> Members)> WaitForListAsync(CancellationToken cancellationToken)
    {
        (ClusterId, ImmutableArray<ListedMember>) listed = default;
        await RetryAsync(async () => await cluster.PingAsync(cancellationToken) ?? await TryListAsync(), cancellationToken);
        return listed;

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
    private async Task RegisterAsync(
        WalMetadata? identity, ImmutableArray<ListedMember> members, CancellationToken cancellationToken)
    {
        var own = members.FirstOrDefault(member => member.PeerUrls.Intersect(_peerUrls).Any());
        if (own is { IsStarted: false })
        {
            return; // Already added, manually or by an interrupted start.
        }

        if (!AreDisksMounted && _directory.FindMissingLog() is { } wal)
        {
            throw new MemberStartException(
                $"--rejoin: {wal} holds no log, but {options.DataDirectory} has a member's state; nothing was changed. Give the --wal-dir "
                + "with which it was started before, and check that it is mounted. If the log is lost, move the data directory away "
                + "and start again");
        }

        var urlList = string.Join(',', _peerUrls);
        if (own is not null && identity is not null)
        {
            throw new MemberStartException(
                $"--rejoin: {urlList} belongs to member {own.Id} ({own.Name}), which has started with another data directory "
                + $"than {options.DataDirectory}; start it with that one, or move this one away if that one is lost");
        }

        if (own is not null)
        {
            HostLog.ReplacesLost(logger, own.Id, options.DataDirectory);
            await RetryAsync(TryRemoveAsync, cancellationToken);
        }

        await RetryAsync(() => cluster.AddAsync(_peerUrls, asStandby: own is { IsStandby: true }, cancellationToken), cancellationToken);
        HostLog.Registered(logger, urlList);

        // A list from before the election may be stale, or may not show the role.
        async Task<string?> TryRemoveAsync()
        {
            var (_, current) = await WaitForListAsync(cancellationToken);
            own = current.FirstOrDefault(member => member.PeerUrls.Intersect(_peerUrls).Any()) ?? own;
            return await cluster.RemoveAsync(own.Id, cancellationToken);
        }
    }

    /// <summary>The others may start later, and members that rejoin together take turns.</summary>
    private async Task RetryAsync(Func<Task<string?>> attempt, CancellationToken cancellationToken)
    {
        if (await TryForAsync(RetryTimeout, attempt, cancellationToken) is { } reason)
        {
            throw new MemberStartException($"--rejoin: {reason}, for {RetryTimeout.TotalMinutes} minutes; nothing was changed here");
        }
    }

    /// <summary>Returns null once an attempt succeeds, or else why the last has failed.</summary>
    private async Task<string?> TryForAsync(TimeSpan timeout, Func<Task<string?>> attempt, CancellationToken cancellationToken)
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
                LogWait(logger, reason);
            }

            await Task.Delay(RetryInterval, time, cancellationToken);
        }

        return null;
    }
}
