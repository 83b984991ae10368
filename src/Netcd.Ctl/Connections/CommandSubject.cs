namespace Netcd.Ctl.Connections;

/// <summary>What a command that both APIs can run is about. It decides what <see cref="ClusterApi"/> does in doubt.</summary>
internal enum CommandSubject
{
    /// <summary>Each API has its own, so a doubt fails the command.</summary>
    KeysOrUsers,

    /// <summary>Both APIs have the same.</summary>
    Members,

    /// <summary>v2's command needs only <c>/health</c>.</summary>
    Health,
}
