using Netcd.Server.Cluster;

namespace Netcd.Server.Compatibility.Peers;

/// <summary>Reads the peers' settings again and again, since a reloaded file changes them without a new connection.</summary>
internal sealed class SettingsPoll(ClusterMembership membership, PeerSettings settings, PeerStatusReader statuses, TimeProvider time)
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
                if (settings.Of(peer.Id) is { MayChange: true })
                {
                    await statuses.ReadAsync(peer, ageMax: Interval / 10, PeerTimeout);
                }
            }
        }
    }
}
