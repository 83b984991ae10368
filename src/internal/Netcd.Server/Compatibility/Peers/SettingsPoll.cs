using Netcd.Server.Cluster;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Compatibility.Peers;

/// <summary>Reads the peers' settings again and again, since a reloaded file changes them without a new connection.</summary>
internal sealed class SettingsPoll(ClusterMembership membership, PeerSettings settings, IClusterInquiry inquiry, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Runs until it is canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, time, cancellationToken);
            foreach (var peer in membership.Current.Members.Remove(membership.Id).Values)
            {
                await AskAsync(peer, cancellationToken);
            }
        }
    }

    private async Task AskAsync(MemberRecord peer, CancellationToken cancellationToken)
    {
        foreach (var url in settings.Of(peer.Id) is { MayChange: true } ? peer.PeerUrls : [])
        {
            if (await inquiry.GetStatusAsync(url, PeerTimeout, cancellationToken) is { } json && NetcdPeerStatus.Parse(json) is { } status)
            {
                settings.Record(peer.Id, status.Settings);
                return;
            }
        }
    }
}
