namespace Netcd.Rejoining;

/// <summary>What one member's metrics say of a member, from the weakest sign of life to the strongest.</summary>
internal enum PeerView
{
    /// <summary>It serves no such metrics.</summary>
    Unknown,
    Disconnected,

    /// <summary>An etcd member counts it as connected. It may go on doing so for a member that hangs.</summary>
    RunningOrHung,
    Running,
}
