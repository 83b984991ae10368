using Microsoft.Extensions.Logging;
using Netcd.Server;
using Netcd.Server.Cluster;

namespace Netcd.StatefulSets;

/// <summary>Gives a sole member the peer URL of its pod, so that the other pods can join it.</summary>
internal sealed class PeerUrlUpdater(StatefulSetPod self, Member member, ILogger logger)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>Completes when the URL is right, which it normally is from the start, or when it is canceled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            while (member.Cluster.Members.Values.ToArray() is [var sole] && sole.Id == member.Id && !sole.PeerUrls.Contains(self.PeerUrl))
            {
                if (await member.Changes.UpdateAsync(sole.Id, [self.PeerUrl], isForced: false, stop) is MembershipResult.Done)
                {
                    HostLog.PeerUrlUpdated(logger, sole.Id, self.PeerUrl);
                }

                await Task.Delay(RetryInterval, member.Clock, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
        }
    }
}
