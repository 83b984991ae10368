using Netcd.Server.Options;

namespace Netcd.Server.Startup;

/// <summary>All that a starting member can do.</summary>
public enum StartStep
{
    /// <summary>Go on as the member that the directory holds.</summary>
    Continue,
    Bootstrap,

    /// <summary>Bootstrap a cluster with the data of the backup.</summary>
    Restore,
    Join,

    /// <summary>Put the data aside, and join under a new ID.</summary>
    Rejoin,
    Force,

    /// <summary>Change nothing. A pod waits, and any other member exits.</summary>
    Refuse,

    /// <summary>Ask the peers, and choose again.</summary>
    AskPeers,
    WaitAndAskPeers,

    /// <summary>Release the empty directory and the client ports, and begin again once the peers' verdict has changed.</summary>
    ReleaseAndWait,

    /// <summary>Read the backup, and choose again.</summary>
    ReadBackup,

    /// <summary>Wait for the object store, and then ask the peers again.</summary>
    WaitForBackup,
}

/// <summary>Decides whether a member continues a history or begins one (decision 82). The first row that fits applies.</summary>
public static class StartTable
{
    /// <returns>The step; and the message of a refusal or of a wait without a time limit, or the reason why a flag has no effect.</returns>
    public static (StartStep Step, string? Reason) Choose(StartFacts facts) => facts switch
    {
        { Rejoins: true, Peers: PeerVerdict.OtherCluster } => (StartStep.Refuse,
            $"--rejoin: the data directory {facts.DataDirectory} belongs to cluster {facts.Identity?.Cluster}, and the one "
            + $"that is running is {facts.Evidence[0]}; if it is the right one, move the directory away and start again"),
        { Rejoins: true } and ({ HasData: false } or { Peers: PeerVerdict.Removed }) => (StartStep.Rejoin, null),
        { HasData: false } => ChooseForEmpty(facts),
        { Forcing: Forcing.None } => (StartStep.Continue, null),
        _ => facts.LastForcing >= facts.Forcing ? ChooseForLeftoverForce(facts) : ChooseForNewForce(facts),
    };

    private static (StartStep, string?) ChooseForEmpty(StartFacts facts) => facts switch
    {
        { Joins: true } => (StartStep.Join, null),
        { Peers: PeerVerdict.Unasked } => (StartStep.AskPeers, null),
        { Peers: PeerVerdict.Known } => (StartStep.Refuse,
            $"member {facts.Identity?.Member} has already been bootstrapped: the member at {facts.Evidence[0]} knows it, but "
            + $"{facts.DataDirectory} is empty. Start it with the data directory that it had; if that is lost, start it once with "
            + "--rejoin, which removes the member and adds it again. Without a quorum, \"netcdctl recover\" gives the steps."),
        { Peers: PeerVerdict.Removed } => (StartStep.Refuse,
            $"member {facts.Identity?.Member} has already been bootstrapped: {facts.DataDirectory} is empty, and the member at "
            + $"{facts.Evidence[0]} has removed it. To join again, run \"member add\" and start it with --initial-cluster-state existing, "
            + "or start it once with --rejoin."),
        { Peers: PeerVerdict.Restored } => (StartStep.ReleaseAndWait,
            $"cluster ID mismatch: this empty member waits, since {facts.Evidence[0]} runs another cluster than the flags describe, which "
            + "was restored from that one. To join it, restart with --rejoin and its client URL. A cluster without its data needs a new "
            + "--initial-cluster-token."),
        { Peers: PeerVerdict.KnownEarlier } => (StartStep.ReleaseAndWait,
            $"member {facts.Identity?.Member} has already been bootstrapped: {facts.DataDirectory} is empty, but the member at "
            + $"{facts.Evidence[0]} knew it at an earlier start, and may still have the data. This member waits until you start that one. "
            + "\"netcdctl recover\" gives the steps that keep the data. To give it up, start that member empty, delete this directory "
            + "itself, or set a new --initial-cluster-token."),
        { Peers: PeerVerdict.OtherCluster } or { MayPeersReturn: true } => (StartStep.WaitAndAskPeers, null),
        { Restores: true, Backup: BackupLead.Newer } => (StartStep.Restore, null),
        { Restores: true } => (StartStep.Refuse,
            "--restore-at finds no backup there. Correct the URL, or leave the flag out to start empty"),
        { IsPod: true, Backup: BackupLead.Newer } => (StartStep.Refuse,
            "no pod has data, but the backup has. Set --restore-at, or another --backup-url to start without it"),

        // A late initial member finds the backup that its running peers have begun.
        { Backup: BackupLead.Unread, IsClusterRunning: false } => (StartStep.ReadBackup, null),
        { Backup: BackupLead.Unanswered, IsClusterRunning: false } => (StartStep.WaitForBackup, null),
        { Backup: BackupLead.Newer, IsClusterRunning: false } => (StartStep.Refuse,
            $"{facts.DataDirectory} is empty, but the backup has data of cluster {facts.BackupCluster}. Mount the disk, start a member "
            + "that has the data, or let \"netcdctl recover\" give the steps. To start without that data, set a new "
            + "--initial-cluster-token, or another --backup-url."),
        _ => (StartStep.Bootstrap, null),
    };

    private static (StartStep, string?) ChooseForLeftoverForce(StartFacts facts) => facts switch
    {
        { Peers: PeerVerdict.Unasked, IsPod: false } => (StartStep.AskPeers, null),
        { IsCopy: true } or { MayBeCopy: true, HasPeers: false } => (StartStep.Force, null),
        { MayBeCopy: true } => RefuseForce(
            "it is left over, unless this is a copy of the member; nothing was changed. The member itself needs its peer URL in "
            + "--initial-advertise-peer-urls, and a copy an address of its own in --listen-peer-urls."),
        _ => (StartStep.Continue, "an earlier start has had it"),
    };

    private static (StartStep, string?) ChooseForNewForce(StartFacts facts) => facts switch
    {
        { Forcing: Forcing.DespiteQuorum } or { IsCopy: true } => (StartStep.Force, null),
        { Peers: PeerVerdict.Unasked, HasPeers: true } => (StartStep.AskPeers, null),
        { Peers: PeerVerdict.Quorum, IsPod: true } => (StartStep.Continue, "the running members have a quorum with this one"),
        { Peers: PeerVerdict.Quorum, Evidence: var running } => RefuseForce(
            $"{running.Count} other member{(running.Count == 1 ? "" : "s")} of cluster {facts.Identity?.Cluster} "
            + $"({string.Join(", ", running)}) can elect a leader with this one; they would be removed from it, and what only they have "
            + "would be lost. Take --force-new-cluster away, and this member continues with them. If it must leave them, add "
            + "--force-despite-quorum; nothing was changed."),
        { IsStandby: true, Backup: BackupLead.Unread } => (StartStep.ReadBackup, null),
        { Backup: BackupLead.OutOfReach } => RefuseForce(
            $"this standby cannot get the newer writes of its backup: {facts.Evidence[0]} Nothing was changed. \"netcdctl recover\" gives "
            + "the steps that keep them, and --force-despite-quorum gives them up."),
        _ => (StartStep.Force, null),
    };

    private static (StartStep, string?) RefuseForce(string reason) => (StartStep.Refuse, $"--force-new-cluster is refused: {reason}");
}
