namespace Netcd.Server.Compatibility.Peers;

/// <summary>What a peer does with v3 entries.</summary>
internal enum V3Support
{
    Unknown,
    KeepsV3AndUsers,

    /// <summary>A netcd member with <c>--allow-v3-keys</c>.</summary>
    NetcdWithoutV3,
    Etcd,
}
