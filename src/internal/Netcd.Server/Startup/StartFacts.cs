using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Options;

namespace Netcd.Server.Startup;

/// <summary>What the running peers say of a starting member.</summary>
public enum PeerVerdict
{
    /// <summary>None responds, or none has seen it run.</summary>
    None,
    Known,

    /// <summary>They can elect a leader with it.</summary>
    Quorum,
    Removed,
    OtherCluster,

    /// <summary>One runs a cluster that was restored from the cluster of its flags.</summary>
    Restored,

    /// <summary>One knew it at an earlier start, and may still have the data.</summary>
    KnownEarlier,
    Unasked,
}

/// <summary>What the backup has beyond a member's log.</summary>
public enum BackupLead
{
    /// <summary>Nothing. A forced start also assumes that of an object store that is down.</summary>
    None,
    Newer,

    /// <summary>Newer writes, which cannot be appended to the log.</summary>
    OutOfReach,

    /// <summary>The object store has failed, or has not responded yet.</summary>
    Unanswered,
    Unread,
}

/// <summary>What a starting member knows of its flags, files, peers and backup.</summary>
public sealed record StartFacts
{
    public required bool HasData { get; init; }

    public bool Joins { get; init; }

    public bool Rejoins { get; init; }

    public bool IsPod { get; init; }

    /// <summary>Whether a pod is asked to restore the backup.</summary>
    public bool Restores { get; init; }

    public Forcing Forcing { get; init; }

    /// <summary>That of the last start.</summary>
    public Forcing LastForcing { get; init; }

    /// <summary>Whether the directory lists other members.</summary>
    public bool HasPeers { get; init; }

    public bool IsStandby { get; init; }

    /// <summary>Whether the member's peer URLs lead elsewhere, so that no peer will meet this process.</summary>
    public bool IsCopy { get; init; }

    /// <summary>Whether only the port of a wildcard address matches those URLs, which holds on any machine.</summary>
    public bool MayBeCopy { get; init; }

    public PeerVerdict Peers { get; init; }

    /// <summary>Whether peers that are silent may only be restarting: the member has not waited long enough for them.</summary>
    public bool MayPeersReturn { get; init; }

    /// <summary>Whether a peer of an empty member runs the cluster of its flags, and has had a leader.</summary>
    public bool IsClusterRunning { get; init; }

    public BackupLead Backup { get; init; }

    /// <summary>The cluster of an empty member that the backup has. After a restore, its ID does not follow from the flags.</summary>
    public ClusterId? BackupCluster { get; init; }

    /// <summary>For a refusal: the URLs or names of the peers behind the verdict, or the problem with the backup.</summary>
    public IReadOnlyList<string> Evidence { get; init; } = [];

    public WalMetadata? Identity { get; init; }

    public string? DataDirectory { get; init; }
}
