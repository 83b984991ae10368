using Netcd.Server.Options;

namespace Netcd.Server.Startup;

/// <summary>All that a starting member can do.</summary>
public enum StartStep
{
    /// <summary>Go on as the member that the directory holds.</summary>
    Continue,
    Found,

    /// <summary>Found a cluster with the data of the backup.</summary>
    Restore,
    Join,

    /// <summary>Put the data aside, and join under a new ID.</summary>
    Rejoin,
    Force,

    /// <summary>Append the newer writes of the backup to the log, and then force.</summary>
    ForceWithBackup,

    /// <summary>Change nothing. A pod waits, as does an empty member beside another cluster. Any other member exits.</summary>
    Refuse,

    /// <summary>Ask the peers, and choose again.</summary>
    AskPeers,

    /// <summary>Read the backup, and choose again.</summary>
    ReadBackup,
}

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

    /// <summary>One knew it at an earlier start, and may still have the data.</summary>
    KnownEarlier,
    Unasked,
}

/// <summary>What the backup has beyond a member's log.</summary>
public enum BackupLead
{
    /// <summary>Nothing, or the store does not report it.</summary>
    None,
    Newer,

    /// <summary>Newer writes, which cannot be appended to the log.</summary>
    OutOfReach,
    Unread,
}

/// <summary>What a starting member knows of its flags, files, peers and backup.</summary>
public sealed record StartFindings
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

    /// <summary>Whether an earlier start has forced a new cluster with this directory.</summary>
    public bool HasForced { get; init; }

    /// <summary>Whether the directory lists other members.</summary>
    public bool HasPeers { get; init; }

    public bool IsStandby { get; init; }

    /// <summary>Whether the member's peer URLs lead elsewhere, so that no peer will meet this process.</summary>
    public bool IsCopy { get; init; }

    /// <summary>Whether only the port of a wildcard address matches those URLs, which holds on any machine.</summary>
    public bool MayBeCopy { get; init; }

    public PeerVerdict Peers { get; init; }

    public BackupLead Backup { get; init; }
}

/// <summary>Decides whether a member continues a history or begins one (decision 82). The first row that fits counts.</summary>
public static class StartTable
{
    /// <returns>The step, and the reason if that leaves a flag without effect.</returns>
    public static (StartStep Step, string? Reason) Choose(StartFindings found) => found switch
    {
        { Rejoins: true, HasData: false, Peers: PeerVerdict.OtherCluster } => (StartStep.Refuse, null),
        { Rejoins: true } and ({ HasData: false } or { Peers: PeerVerdict.Removed }) => (StartStep.Rejoin, null),
        { HasData: false, Joins: true } => (StartStep.Join, null),
        { HasData: false, Peers: PeerVerdict.Unasked } => (StartStep.AskPeers, null),
        { HasData: false, Peers: not PeerVerdict.None } => (StartStep.Refuse, null),
        { HasData: false, Restores: true, Backup: BackupLead.Newer } => (StartStep.Restore, null),
        { HasData: false } and ({ Restores: true } or { IsPod: true, Backup: not BackupLead.None }) => (StartStep.Refuse, null),
        { HasData: false } => (StartStep.Found, null),
        { Forcing: Forcing.None } => (StartStep.Continue, null),
        { Peers: PeerVerdict.Unasked, IsPod: false } when found.LastForcing >= found.Forcing => (StartStep.AskPeers, null),
        { Peers: PeerVerdict.Unasked, Forcing: Forcing.UnlessQuorum, LastForcing: Forcing.None, HasPeers: true } =>
            (StartStep.AskPeers, null),
        { IsCopy: true } => (StartStep.Force, null),
        { Forcing: Forcing.DespiteQuorum, HasForced: true, HasPeers: true, Peers: not (PeerVerdict.Quorum or PeerVerdict.Removed) } =>
            (StartStep.Force, null),
        { HasPeers: true } or { MayBeCopy: false } when found.LastForcing >= found.Forcing =>
            (found.MayBeCopy ? StartStep.Refuse : StartStep.Continue, "an earlier start has had it"),
        { Forcing: Forcing.DespiteQuorum } => (StartStep.Force, null),
        { Peers: PeerVerdict.Quorum } =>
            (found.IsPod ? StartStep.Continue : StartStep.Refuse, "the running members have a quorum with this one"),
        { IsStandby: true, Backup: BackupLead.Unread } => (StartStep.ReadBackup, null),
        { IsStandby: true, Backup: BackupLead.Newer } => (StartStep.ForceWithBackup, null),
        { IsStandby: true, Backup: BackupLead.OutOfReach } => (StartStep.Refuse, null),
        _ => (StartStep.Force, null),
    };
}
