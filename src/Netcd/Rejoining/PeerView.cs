using Netcd.Raft;
using Netcd.SharedSource;

namespace Netcd.Rejoining;

/// <summary>What one member's metrics say of a member.</summary>
/// <param name="Reporter">The ID of the member whose metrics these are, as text.</param>
internal sealed record PeerView(string Reporter)
{
    public bool IsFromNetcd { get; private init; }

    public bool IsFromLeader { get; private init; }

    /// <summary>An etcd member may go on counting a member that hangs as connected.</summary>
    public bool IsConnected { get; private init; }

    /// <summary>The bytes that the reporter has received from the member; null for none.</summary>
    public double? ReceivedBytes { get; private init; }

    /// <summary>Returns null for the metrics of etcd 2.3, which say nothing of that.</summary>
    public static PeerView? Parse(string text, MemberId member)
    {
        var (metrics, id) = (new PrometheusText(text), member.ToString());
        if (metrics.Samples("etcd_server_id").FirstOrDefault(static sample => sample.Value == 1)?["server_id"] is not { Length: > 0 } self)
        {
            return null;
        }

        return new PeerView(self)
        {
            IsFromNetcd = text.Contains("\nnetcd_", StringComparison.Ordinal),
            IsFromLeader = metrics.Value("etcd_server_is_leader") == 1,
            IsConnected = metrics.Samples("etcd_network_active_peers").Any(sample => sample["Remote"] == id && sample.Value == 1),
            ReceivedBytes = metrics.Samples("etcd_network_peer_received_bytes_total").FirstOrDefault(sample => sample["From"] == id)?.Value,
        };
    }
}
