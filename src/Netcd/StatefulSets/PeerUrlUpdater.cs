using Microsoft.Extensions.Logging;
using Netcd.Server;
using Netcd.Server.Cluster;
using Netcd.Server.Startup.Pods;

namespace Netcd.StatefulSets;

/// <summary>Gives members the peer URLs of their pods: a sole member that came from elsewhere, and all after TLS was turned on.</summary>
/// <remarks>A pod without a certificate cannot dial https. So the leader changes the schemes once every pod responds over TLS.</remarks>
internal sealed class PeerUrlUpdater(StatefulSetPod self, Member member, ISiblings siblings, ILogger logger)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private string? _loggedObstacle;

    /// <summary>Called once no peer needs to dial this member without TLS.</summary>
    public required Action RefusePlainPeers { get; init; }

    /// <summary>Completes when the URLs are right, which they normally are from the start, or when it is canceled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            while (await UpdateOnceAsync(stop))
            {
                await Task.Delay(RetryInterval, member.Clock, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
        }
    }

    /// <summary>Returns whether a URL was outdated.</summary>
    private async Task<bool> UpdateOnceAsync(CancellationToken stop)
    {
        var members = member.Cluster.Members;
        var own = members.GetValueOrDefault(member.Id);
        if (own is not null && !IsPlain(own))
        {
            RefusePlainPeers();
        }

        if (members.Count == 1 && own?.PeerUrls.Contains(self.PeerUrl) == false)
        {
            await UpdateAsync(own, self, stop);
            return true;
        }

        MemberRecord[] plain = self.HasTls ? [.. members.Values.Where(IsPlain)] : [];
        if (!plain.Any(other => PodOf(other) is not null))
        {
            return false;
        }

        if (member.Progress.Leader == member.Id && await HaveAllTlsAsync(plain, stop))
        {
            // A pod that has lost its volume finds its former self by the URL, once the others have theirs.
            foreach (var outdated in plain.OrderBy(other => other.Id == member.Id || member.IsActive(other.Id)))
            {
                await UpdateAsync(outdated, PodOf(outdated)!, stop); // Each has one, or it would lack TLS.
            }
        }

        return true;
    }

    private static bool IsPlain(MemberRecord record) => record.PeerUrls.Any(StatefulSetPod.IsPlain);

    private StatefulSetPod? PodOf(MemberRecord record) => record.PeerUrls.Select(self.SiblingAt).FirstOrDefault(pod => pod is not null);

    private async Task<bool> HaveAllTlsAsync(MemberRecord[] plain, CancellationToken stop)
    {
        var obstacles = await Task.WhenAll(plain.Select(async other => PodOf(other) is not { } pod
            ? $"{other.PeerUrls[0]} names no pod (move that member to https with netcdctl member update)"
            : await siblings.ProbeAsync(pod, pod.PeerUrl, stop) is { Cluster: null, Volume: null } ? $"{pod.Name} does not respond over TLS"
            : null));
        var obstacle = string.Join("; ", obstacles.OfType<string>().Order(StringComparer.Ordinal));
        if (obstacle.Length > 0 && obstacle != _loggedObstacle)
        {
            _loggedObstacle = obstacle;
            HostLog.PeersStayPlain(logger, obstacle);
        }

        return obstacle.Length == 0;
    }

    private async Task UpdateAsync(MemberRecord outdated, StatefulSetPod pod, CancellationToken stop)
    {
        if (await member.Changes.UpdateAsync(outdated.Id, [pod.PeerUrl], isForced: false, stop) is MembershipResult.Done)
        {
            HostLog.PeerUrlUpdated(logger, outdated.Id, pod.PeerUrl);
        }
    }
}
