using Netcd.Raft;

namespace Netcd.Rejoining;

/// <summary>What one member's metrics say of a member.</summary>
/// <param name="Reporter">The ID of the member whose metrics these are, as text.</param>
internal sealed record PeerView(string Reporter)
{
    public bool IsFromNetcd { get; private init; }

    public bool IsFromLeader { get; private init; }

    /// <summary>An etcd member may go on counting a member that hangs as connected.</summary>
    public bool IsConnected { get; private init; }

    /// <summary>The bytes that the reporter has received from the member, as text; null for none.</summary>
    public string? ReceivedBytes { get; private init; }

    /// <summary>Returns null for the metrics of etcd 2.3, which say nothing of that.</summary>
    public static PeerView? Parse(string metrics, MemberId member)
    {
        var id = member.ToString();
        var view = new PeerView(Reporter: "") { IsFromNetcd = metrics.Contains("\nnetcd_", StringComparison.Ordinal) };
        foreach (var line in metrics.Split('\n'))
        {
            view = line.Split('"') switch
            {
                ["etcd_server_id{server_id=", var self, "} 1"] => view with { Reporter = self },
                ["etcd_server_is_leader 1"] => view with { IsFromLeader = true },
                ["etcd_network_active_peers{Local=", _, ",Remote=", var peer, "} 1"] when peer == id => view with { IsConnected = true },
                ["etcd_network_peer_received_bytes_total{From=", var peer, var sum] when peer == id => view with { ReceivedBytes = sum },
                _ => view,
            };
        }

        return view.Reporter is "" ? null : view;
    }
}
