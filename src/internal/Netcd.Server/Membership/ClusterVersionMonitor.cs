using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Membership;

/// <summary>While this member is the leader, polls the versions of all members and sets the cluster version to the lowest.</summary>
/// <remarks>Only a downgrade lowers it. A single-member cluster raises it when the member publishes its attributes.</remarks>
internal sealed class ClusterVersionMonitor(
    ClusterMembership membership,
    VersionChoice versionChoice,
    ClusterProposer proposals,
    LeaderObserver leaders,
    MemberLifetime life,
    IClusterInquiry inquiry,
    TimeProvider time,
    IMemberThreads threads,
    ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(3);

    private volatile TaskCompletionSource _downgradeStep = threads.CreateWaiter();

    /// <summary>Takes the next step of a downgrade without waiting for the next poll. Driver thread, after each change.</summary>
    public void OnClusterChanged()
    {
        if (membership.Current.IsDowngrading)
        {
            _downgradeStep.TrySetResult();
        }
    }

    public async Task RunAsync()
    {
        while (!life.Completion.IsCompleted)
        {
            var change = leaders.NextChange;
            _downgradeStep = threads.CreateWaiter();
            if (leaders.Progress.Role == RaftRole.Leader && membership.Current is { Members.Count: > 1 } or { Downgrade: not null })
            {
                await CheckAsync();
            }

            using var wait = new CancellationTokenSource(); // Stops the timer after the wait.
            await Task.WhenAny(change, _downgradeStep.Task, Task.Delay(Interval, time, wait.Token), life.Completion);
            wait.Cancel();
        }
    }

    private async Task CheckAsync()
    {
        var before = membership.Current;
        var versions = await FetchVersionsAsync(before);
        var view = membership.Current;
        if (view.Downgrade != before.Downgrade)
        {
            return; // The members reported their versions for another job.
        }

        if (view.Version is null)
        {
            var first = versions?.Min() ?? versionChoice.Current.MinCluster;
            var formatted = Format(first);
            MemberLog.SetsInitialVersion(logger, formatted);
            await ProposeAsync(new ClusterCommand.SetVersion(first.ToString()));
        }
        else if (versions is null || view.ParsedVersion is not { } current)
        {
            return;
        }
        else if (view.Downgrade is { IsEnabled: true } job)
        {
            await ContinueDowngradeAsync(job, current, versions);
        }
        else if (versions.Min() is { } lowest && current < lowest)
        {
            await ChangeAsync(current, lowest);
        }
    }

    /// <summary>Lowers the cluster version, and ends the job once every member reports the target.</summary>
    private async Task ContinueDowngradeAsync(DowngradeJob job, Version current, List<Version> versions)
    {
        // Only an etcd 3.5 starts a job whose own version cannot finish it.
        if (!EtcdVersion.TryParse(job.TargetVersion, out var target) || !EtcdFeatures.Of(target).HasClusterEntries)
        {
            return;
        }

        if (current > target)
        {
            await ChangeAsync(current, target);
        }
        else if (versions.TrueForAll(version => version == target))
        {
            var formatted = Format(target);
            MemberLog.Downgraded(logger, formatted);
            await ProposeAsync(new ClusterCommand.SetDowngrade(DowngradeJob.Ended));
        }
    }

    private Task ChangeAsync(Version current, Version next)
    {
        var (before, after) = (Format(current), Format(next));
        MemberLog.UpdatesVersion(logger, before, after);
        return ProposeAsync(new ClusterCommand.SetVersion(next.ToString()));
    }

    /// <summary>Returns the versions of all members, without their patch levels. Null if one does not report its version.</summary>
    private async Task<List<Version>?> FetchVersionsAsync(ClusterView view)
    {
        var others = view.Members.Values.Where(other => other.Id != membership.Id).ToArray();
        var releases = await Task.WhenAll(others.Select(FetchVersionAsync));
        var own = versionChoice.Current;
        List<Version> versions = [own.Cluster];
        for (var i = 0; i < others.Length; i++)
        {
            if (releases[i] is not { } release)
            {
                return null;
            }

            versions.Add(ReportedVersion.ClusterVersionOf(release));
            if (versions[^1] > own.MaxCluster)
            {
                MemberLog.NotUpToDate(logger, own.Server.ToString());
                MemberLog.HasHigherVersion(logger, others[i].Id, release.ToString());
            }
        }

        return versions;
    }

    private async Task<Version?> FetchVersionAsync(MemberRecord other)
    {
        if (await inquiry.GetVersionAsync(other, PeerTimeout, life.Stopping) is { } response
            && EtcdVersion.TryParse(response.Server, out var version))
        {
            return version;
        }

        MemberLog.NoVersion(logger, other.Id);
        return null;
    }

    private static string Format(Version version) => version.ToString(fieldCount: 2);

    private async Task ProposeAsync(ClusterCommand command)
    {
        if (await proposals.ProposeAsync(command) is ProposalResult.Failed failed)
        {
            MemberLog.VersionNotSet(logger, failed.Cause);
        }
    }
}
