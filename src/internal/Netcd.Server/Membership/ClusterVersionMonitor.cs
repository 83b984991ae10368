using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Membership;

/// <summary>While this member is the leader, polls the versions of all members and sets the cluster version to the lowest.</summary>
/// <remarks>The cluster version is never lowered. A single-member cluster sets it when the member publishes its attributes.</remarks>
internal sealed class ClusterVersionMonitor(
    ClusterMembership membership,
    Func<AnnouncedVersion> announced,
    Proposer proposals,
    LeaderObserver leaders,
    MemberLifetime life,
    IClusterInquiry inquiry,
    TimeProvider time,
    ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(3);

    public async Task RunAsync()
    {
        while (!life.Completion.IsCompleted)
        {
            var change = leaders.NextChange;
            if (leaders.Progress.Role == RaftRole.Leader && membership.Current.Members.Count > 1)
            {
                await CheckAsync();
            }

            using var wait = new CancellationTokenSource(); // Stops the timer after the wait.
            await Task.WhenAny(change, Task.Delay(Interval, time, wait.Token), life.Completion);
            wait.Cancel();
        }
    }

    private async Task CheckAsync()
    {
        var decided = await DecideAsync();
        var current = membership.Current.Version;
        if (current is null)
        {
            var first = decided ?? announced().MinCluster;
            var formatted = Format(first);
            MemberLog.SetsInitialVersion(logger, formatted);
            await ProposeAsync(first);
        }
        else if (decided is not null && EtcdVersion.TryParse(current, out var known) && known < decided)
        {
            var (before, after) = (Format(known), Format(decided));
            MemberLog.UpdatesVersion(logger, before, after);
            await ProposeAsync(decided);
        }
    }

    /// <summary>Returns the lowest version of all members, or null if one does not report its version.</summary>
    private async Task<Version?> DecideAsync()
    {
        var own = announced().Server;
        var others = membership.Current.Members.Values.Where(other => other.Id != membership.Id).ToArray();
        var versions = await Task.WhenAll(others.Select(FetchVersionAsync));
        var lowest = own;
        for (var i = 0; i < others.Length; i++)
        {
            if (versions[i] is not { } version)
            {
                return null;
            }

            if (AnnouncedVersion.ClusterVersionOf(version) > AnnouncedVersion.ClusterVersionOf(announced().ForClients))
            {
                MemberLog.NotUpToDate(logger, own.ToString());
                MemberLog.HasHigherVersion(logger, others[i].Id, version.ToString());
            }

            lowest = version < lowest ? version : lowest;
        }

        return AnnouncedVersion.ClusterVersionOf(lowest);
    }

    private async Task<Version?> FetchVersionAsync(MemberRecord other)
    {
        foreach (var url in other.PeerUrls)
        {
            if (await inquiry.GetVersionAsync(url, PeerTimeout, life.Stopping) is { } response
                && EtcdVersion.TryParse(response.Server, out var version))
            {
                return version;
            }
        }

        MemberLog.NoVersion(logger, other.Id);
        return null;
    }

    private static string Format(Version version) => version.ToString(fieldCount: 2);

    private async Task ProposeAsync(Version version)
    {
        var result = await proposals.ProposeAsync(
            new V2Command
            {
                Method = V2Method.Put,
                Path = ClusterKeys.Version,
                Value = Encoding.UTF8.GetBytes(version.ToString()),
            },
            life.Stopping);
        if (result is ProposalResult.Failed failed)
        {
            MemberLog.VersionNotSet(logger, failed.Cause);
        }
    }
}
