using Microsoft.Extensions.Logging;
using Netcd.Server.Cluster;
using Netcd.Server.Leadership;
using Netcd.Server.Scheduling;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.V3.Leases;

/// <summary>Keeps one connection to the leader open, so that no forwarded renewal waits for a TLS handshake. Driver thread only.</summary>
internal sealed class RenewalConnection(
    RaftProgress progress, ClusterMembership membership, IClusterInquiry inquiry, TimeProvider time, ILogger logger,
    CancellationToken stopping)
{
    /// <summary>Half of the time after which an unused connection is closed.</summary>
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly BackgroundJob _job = new("connecting to the leader", JobFailure.IsLogged, time, logger);
    private (long LeaderChanges, long At) _opened;

    public void Tick()
    {
        var isDue = progress.LeaderChanges != _opened.LeaderChanges || time.GetElapsedTime(_opened.At) >= RefreshInterval;
        if (isDue && progress.Leader != membership.Id && membership.Current.Members.TryGetValue(progress.Leader, out var leader)
            && _job.CanStart())
        {
            _opened = (progress.LeaderChanges, time.GetTimestamp());
            _job.Start(() => inquiry.ConnectForRenewalsAsync(leader, Timeout, stopping));
        }
    }
}
