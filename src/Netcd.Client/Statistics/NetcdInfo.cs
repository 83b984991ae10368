namespace Netcd.Client.Statistics;

/// <summary>Information that a netcd member reports about itself beyond etcd's API. Immutable.</summary>
public sealed class NetcdInfo
{
    internal NetcdInfo(string version, string commit, bool servesV3, bool isV3AuthEnabled) =>
        (Version, Commit, ServesV3, IsV3AuthEnabled) = (version, commit, servesV3, isV3AuthEnabled);

    /// <summary>The version of netcd, such as <c>1.2.3</c>.</summary>
    public string Version { get; }

    /// <summary>The commit that it was built from.</summary>
    public string Commit { get; }

    /// <summary>Whether it serves the v3 API. Authentication of the v2 API does not protect v3 keys.</summary>
    public bool ServesV3 { get; }

    /// <summary>Whether v3 authentication is on. Changing members then needs the credentials of a v3 user with the role root.</summary>
    public bool IsV3AuthEnabled { get; }

    /// <summary>Whether v2 is in use in a cluster of version 3.6 or later, so that no etcd can take a member's place.</summary>
    public bool IsWayBackClosed { get; internal init; }

    /// <summary>Why the cluster refuses v2 writes, such as an etcd 3.6 among its members; null if it accepts them.</summary>
    public string? V2Refusal { get; internal init; }

    /// <summary>The ID of the history that the cluster writes in its continuous backup; null if it reports none.</summary>
    public string? BackupHistory { get; internal init; }

    /// <summary>How many of the leader's entries the member lacks; null if no netcd leader has reported it.</summary>
    public ulong? Lag { get; internal init; }

    /// <summary>
    /// The IDs of the members that the leader reaches, including its own. If the leader is an etcd member or does not respond, this is
    /// the view of the member that was asked.
    /// </summary>
    public IReadOnlyList<string> ReachableMembers { get; internal init; } = [];

    /// <summary>The member's values of the settings that all members should agree on, by flag.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; internal init; } = new Dictionary<string, string>();
}
