namespace Netcd.Server.Compatibility.Peers;

/// <summary>What a peer does with v3 entries.</summary>
internal enum V3Support
{
    Unknown,
    KeepsV3AndUsers,

    /// <summary>netcd 0.1.0 at commit b245ae1.</summary>
    KeepsV3,

    /// <summary>netcd 0.1.0 at commit 12f1fac, or any with <c>--allow-v3-keys</c>.</summary>
    NetcdWithoutV3,
    Etcd,
}
