using Netcd.Disk;
using Netcd.Raft;

namespace Netcd.Server.Compatibility.Peers;

/// <summary>Remembers across restarts which peers keep v3 data and users. Thread-safe.</summary>
internal sealed class V3PeerMarks(DataDirectory directory, MarkerWriter writer)
{
    public V3Support Read(MemberId peer) => directory.Markers.IsV3AuthPeer(peer) ? V3Support.KeepsV3AndUsers : V3Support.Unknown;

    public void Write(MemberId peer, V3Support support)
    {
        if (directory.KeepsV3Data || support == V3Support.Unknown)
        {
            writer.Post(() => directory.Markers.SetV3AuthPeer(peer, support is V3Support.KeepsV3AndUsers or V3Support.Etcd));
        }
    }
}
