using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Proposals;
using Netcd.Server.Stats;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Membership;

/// <summary>While this member leads: asks all members for their versions and sets that of the cluster to the lowest.</summary>
/// <remarks>It is never lowered. A cluster of one sets its version when it publishes itself.</remarks>
internal sealed class ClusterVersionMonitor(
    ClusterMembership membership,
    AnnouncedVersion announced,
    Proposer proposals,
    LeaderObserver leaders,
    MemberLife life,
    IClusterInquiry inquiry,
    TimeProvider time,
    ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(3);

    public async Task RunAsync()
    {
        while (!life.Completion.IsCompleted)
        {
            var change = leaders.NextChange;
            if (leaders.Progress.Role == Role.Leader && membership.Current.Members.Count > 1)
            {
                await CheckAsync();
            }

            using var wait = new CancellationTokenSource(); // Nobody waits any more when it is cancelled.
            await Task.WhenAny(change, Task.Delay(Interval, time, wait.Token), life.Completion);
            wait.Cancel();
        }
    }

    private async Task CheckAsync()
    {
        var decided = await DecideAsync();
        var present = membership.Current.Version;
        if (present is null)
        {
            var first = decided ?? announced.MinCluster;
            var shown = Shown(first);
            Log.SetsInitialVersion(logger, shown);
            await ProposeAsync(first);
        }
        else if (decided is not null && EtcdVersion.TryParse(present, out var known) && known < decided)
        {
            var (before, after) = (Shown(known), Shown(decided));
            Log.UpdatesVersion(logger, before, after);
            await ProposeAsync(decided);
        }
    }

    /// <summary>The lowest version of all members; null if one of them does not tell.</summary>
    private async Task<Version?> DecideAsync()
    {
        var own = announced.Server;
        var others = membership.Current.Members.Values.Where(other => other.Id != membership.Id).ToArray();
        var versions = await Task.WhenAll(others.Select(AskAsync));
        var lowest = own;
        for (var i = 0; i < others.Length; i++)
        {
            if (versions[i] is not { } version)
            {
                return null;
            }

            if (version > own)
            {
                Log.NotUpToDate(logger, own.ToString());
                Log.HasHigherVersion(logger, others[i].Id, version.ToString());
            }

            lowest = version < lowest ? version : lowest;
        }

        return AnnouncedVersion.ClusterVersionOf(lowest);
    }

    private async Task<Version?> AskAsync(MemberRecord other)
    {
        foreach (var url in other.PeerUrls)
        {
            if (await inquiry.GetVersionAsync(url, AnswerTime, life.Ending) is { } answer
                && EtcdVersion.TryParse(answer.Server, out var version))
            {
                return version;
            }
        }

        Log.NoVersion(logger, other.Id);
        return null;
    }

    private static string Shown(Version version) => version.ToString(fieldCount: 2);

    private async Task ProposeAsync(Version version)
    {
        var result = await proposals.ProposeAsync(
            new KeyCommand
            {
                Method = KeyMethod.Put,
                Path = ClusterKeys.Version,
                Value = Encoding.UTF8.GetBytes(version.ToString()),
            },
            life.Ending);
        if (result is ProposalResult.Failed failed)
        {
            Log.VersionNotSet(logger, failed.Cause);
        }
    }
}
