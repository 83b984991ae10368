using System.Globalization;
using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Raft.Progress;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Compatibility.Proposing;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Counters;
using Netcd.Server.Leadership;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Transport;
using Netcd.Wire;

namespace Netcd.Server.Membership;

/// <summary>Reads the status of the cluster's members. Thread-safe.</summary>
internal sealed class ClusterStatusReader(
    MemberId self,
    DateTimeOffset startTime,
    RaftNode node,
    RaftProgress progress,
    ClusterMembership membership,
    IPeerTransport peers,
    OldPeerGate oldPeers,
    MvccReader? v3,
    MvccCounters counters,
    EtcdReleaseHistory etcdReleases,
    V2Gate v2,
    DriverInbox inbox,
    PeerStatusReader statuses,
    IMemberThreads threads,
    TimeProvider time,
    Task completion)
{
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Half of what netcdctl and a follower wait for the status.</summary>
    private static readonly TimeSpan DriverTimeout = PeerTimeout / 2;

    private readonly Lock _gate = new();
    private TaskCompletionSource<ClusterStatus>? _queued;
    private Task _fetch = Task.CompletedTask;
    private Task<ClusterStatus?>? _nextFetch;

    /// <summary>Reads on the driver thread, which owns the Raft node. If that is stalled, the members' progress is left out.</summary>
    public async Task<ClusterStatus> ReadAsync()
    {
        var read = QueueRead();
        await ((Task)Task.WhenAny(read, completion)).WaitAsync(DriverTimeout, time)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        return read.IsCompleted ? await read : ReadPublished();
    }

    /// <summary>Fetches the status from a netcd leader. Returns null if there is none, it is this one, or it does not respond.</summary>
    /// <remarks>One request is in flight, and all who call meanwhile share the next.</remarks>
    public Task<ClusterStatus?> FetchFromLeaderAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_nextFetch is null && _fetch.IsCompleted)
            {
                var fetch = FetchAsync();
                _fetch = fetch;
                return fetch.WaitAsync(cancellationToken);
            }

            _nextFetch ??= FetchAfterAsync(_fetch);
            return _nextFetch.WaitAsync(cancellationToken);
        }
    }

    private async Task<ClusterStatus?> FetchAfterAsync(Task running)
    {
        await running.ConfigureAwait(
            ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
        {
            _fetch = _nextFetch!; // This very task.
            _nextFetch = null;
        }

        return await FetchAsync();
    }

    private async Task<ClusterStatus?> FetchAsync()
    {
        var leader = progress.Leader;
        if (leader == self || !membership.Current.Members.TryGetValue(leader, out var record))
        {
            return null;
        }

        try
        {
            return (await statuses.ReadAsync(record, ageMax: TimeSpan.Zero, PeerTimeout))?.Netcd;
        }
        catch (OperationCanceledException)
        {
            return null; // This member stops, and still has its own status.
        }
    }

    /// <summary>Callers share a read that has not begun, so they cannot fill the inbox of a stalled driver.</summary>
    private Task<ClusterStatus> QueueRead()
    {
        var read = threads.CreateWaiter<ClusterStatus>();
        if (Interlocked.CompareExchange(ref _queued, read, comparand: null) is { } queued)
        {
            return queued.Task;
        }

        inbox.Post(() =>
        {
            Volatile.Write(ref _queued, null);
            read.SetResult(Read());
        });
        return read.Task;
    }

    /// <summary>Driver thread only.</summary>
    private ClusterStatus Read()
    {
        var followers = node.Progress().ToDictionary(follower => follower.Id);
        return ReadPublished() with
        {
            Leader = Format(node.Leader),
            Term = node.Term,
            CommitIndex = node.CommitIndex,
            Members = [.. membership.Current.Members.Values.Select(member => WithProgress(member, followers.GetValueOrDefault(member.Id)))],
        };
    }

    /// <summary>Reads what the driver has last published.</summary>
    private ClusterStatus ReadPublished()
    {
        var leader = progress.Leader;
        return new ClusterStatus
        {
            ReportedBy = self.ToString(),
            Leader = Format(leader),
            Term = progress.Term,
            CommitIndex = progress.CommitIndex,
            V3Revision = v3?.CurrentRevision,
            IsV3AuthEnabled = v3?.Auth.IsEnabled,
            EtcdRelease = v3 is null ? null : etcdReleases.Latest,
            IsWayBackClosed = v2.IsWayBackClosed,
            V2Refusal = v2.Refusal,
            V3LeasesGranted = v3 is { CurrentRevision: 1 } && (counters.GrantedLeases > 0 || v3.Leases.List().Count > 0),
            Members = [.. membership.Current.Members.Values.Select(member => Describe(member, member.IsLearner, leader))],
        };
    }

    private MemberStatus Describe(MemberRecord member, bool isLearner, MemberId leader) =>
        new(member.Id.ToString(), member.Name, member.PeerUrls, MemberStatus.RoleOf(isLearner), member.Id == leader, member.IsStarted)
        {
            ReachableSince = (member.Id == self ? startTime : oldPeers.Refuses(member.Id) ? null : peers.ActiveSince(member.Id)?.Time)
                ?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture),
        };

    private MemberStatus WithProgress(MemberRecord member, MemberProgress? follower)
    {
        var (id, last) = (member.Id, node.Last.Index);
        var status = Describe(member, node.Configuration.Learners.Contains(id), node.Leader);
        if (id == self)
        {
            return status with { Match = last, Lag = node.Role == RaftRole.Leader ? 0 : null };
        }

        return follower is null ? status : status with
        {
            Match = follower.Match,
            Lag = last - Math.Min(last, follower.Match),
            State = NameOf(follower.State),
        };
    }

    private static string Format(MemberId leader) => leader == MemberId.None ? "" : leader.ToString();

    private static string NameOf(ProgressState state) => state switch
    {
        ProgressState.Probe => "probe",
        ProgressState.Replicate => "replicate",
        ProgressState.Snapshot => "snapshot",
        _ => throw new InvariantViolatedException($"progress state {state}"),
    };
}
