using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Server;
using Netcd.Server.Cluster;
using Netcd.Server.Startup.Pods;
using Netcd.Transport;

namespace Netcd.StatefulSets;

/// <summary>Removes the members whose pods the StatefulSet no longer wants. A scale to zero only stops the cluster.</summary>
internal sealed class ScaleDown(StatefulSetPod self, Member member, IStatefulSetApi kubernetes, ILogger logger)
{
    /// <summary>Lets the pods that stay restart meanwhile, whose votes a removal needs. The grace period may end it sooner.</summary>
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromMinutes(5);

    /// <summary>How long any stop is delayed by a Kubernetes API that fails.</summary>
    private static readonly TimeSpan ApiPatience = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromMinutes(1);

    private long? _remindedAt;

    /// <summary>Runs when this pod is told to stop. It must still vote for the removals, so the others cannot do this for it.</summary>
    public async Task LeaveIfUnwantedAsync()
    {
        if (self.Ordinal == 0)
        {
            return;
        }

        using var timeout = new CancellationTokenSource(PeerTimeouts.Extend(LeaveTimeout, member.ElectionTimeout), member.Clock);
        var reason = "the removal timed out";
        try
        {
            var (replicas, failure) = await ReadReplicasPatientlyAsync(timeout.Token);
            if (failure is not null)
            {
                HostLog.PodStaysMember(logger, failure.Reason);
                return;
            }

            if (!IsUnwanted(self, replicas))
            {
                return;
            }

            HostLog.PodLeaves(logger, self.Set);
            while (!member.Completion.IsCompleted)
            {
                // Pods that leave together are removed one by one. A removed member stops by itself.
                if (member.Cluster.Members.ContainsKey(member.Id)
                    && await member.Changes.RemoveAsync(member.Id, isForced: false, timeout.Token) is MembershipResult.Failed failed
                    && ReasonOf(failed) != reason)
                {
                    HostLog.PodWaits(logger, reason = ReasonOf(failed));
                }

                await Task.Delay(RetryInterval, member.Clock, timeout.Token);
            }
        }
        catch (OperationCanceledException)
        {
            HostLog.PodStaysMember(logger, reason);
        }
    }

    /// <summary>
    /// While this member leads, removes those that were scaled away and could not leave. Without a leader, it says that they are missing.
    /// Runs until it is canceled.
    /// </summary>
    public async Task SweepAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(SweepInterval, member.Clock);
        try
        {
            while (await timer.WaitForNextTickAsync(stop))
            {
                await SweepOnceAsync(stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
        }
    }

    private static bool IsUnwanted(StatefulSetPod pod, int replicas) => replicas > 0 && pod.Ordinal >= replicas;

    private static string ReasonOf(MembershipResult.Failed failed) => failed.Explanation ?? failed.Failure.ToString();

    private async Task<ApiResult<int>> ReadReplicasPatientlyAsync(CancellationToken cancellationToken)
    {
        var start = member.Clock.GetTimestamp();
        while (true)
        {
            var result = await kubernetes.ReadReplicasAsync(cancellationToken);
            if (result.Failure is not { IsTransient: true } || member.Clock.GetElapsedTime(start) >= ApiPatience)
            {
                return result;
            }

            await Task.Delay(RetryInterval, member.Clock, cancellationToken);
        }
    }

    /// <summary>A healthy cluster sends Kubernetes no request.</summary>
    private async Task SweepOnceAsync(CancellationToken stop)
    {
        (MemberId Id, StatefulSetPod? Pod)[] absent =
        [
            .. member.Cluster.Members.Values.Where(other => other.Id != member.Id && !member.IsActive(other.Id))
                .Select(other => (other.Id, other.PeerUrls is [var url] ? self.SiblingAt(url) : null)),
        ];
        var leader = member.Progress.Leader;
        if ((leader != member.Id && leader != MemberId.None) || absent.All(static other => other.Pod is null))
        {
            return;
        }

        var (replicas, failure) = await kubernetes.ReadReplicasAsync(stop);
        if (failure is not null)
        {
            HostLog.AbsentPodsStay(logger, failure.Reason);
            return;
        }

        var unwanted = Array.FindAll(absent, other => other.Pod is not null && IsUnwanted(other.Pod, replicas));
        if (leader == MemberId.None)
        {
            RemindOfMissingPods([.. unwanted.Select(static other => other.Pod!).OrderBy(static pod => pod.Ordinal)], replicas);
            return;
        }

        foreach (var (id, pod) in unwanted)
        {
            HostLog.RemovesAbsentPod(logger, id, pod!.Name);
            if (await member.Changes.RemoveAsync(id, isForced: false, stop) is MembershipResult.Failed failed)
            {
                HostLog.AbsentPodsStay(logger, ReasonOf(failed));
            }
        }
    }

    private void RemindOfMissingPods(StatefulSetPod[] missing, int replicas)
    {
        if (missing.Length > 0 && (_remindedAt is not { } last || member.Clock.GetElapsedTime(last) >= ReminderInterval))
        {
            _remindedAt = member.Clock.GetTimestamp();
            var names = string.Join(", ", missing.Select(static pod => pod.Name));
            HostLog.PodWaits(
                logger,
                $"there is no quorum: {self.Set} has replicas={replicas}, which leaves out the members {names}. Scale up to "
                + $"{missing[^1].Ordinal + 1}, and scale down only while a quorum runs. If their volumes are lost, see docs/helm.md");
        }
    }
}
