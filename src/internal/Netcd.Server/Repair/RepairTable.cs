using Netcd.Disk.Repair;
using Netcd.Raft;

namespace Netcd.Server.Repair;

/// <summary>All that a damaged member can do.</summary>
internal enum RepairStep
{
    None,

    /// <summary>Rebuild <c>db</c> and the snapshots from the member's own log.</summary>
    Replay,

    /// <summary>Repair a file in place, with single values or entries.</summary>
    Patch,

    /// <summary>Begin a segment and take a snapshot. Memory has all that the damaged file had.</summary>
    Rewrite,
    FetchState,
    FetchLog,
    Wait,
    Refuse,
}

/// <summary>What a member knows of its damage and of its peers, at a start or while it runs.</summary>
internal sealed record RepairFindings
{
    /// <summary>Why the log and the state are not both this member's, or null.</summary>
    public string? Mistake { get; init; }

    public HistoryId History { get; init; }

    /// <summary>Whether nothing is damaged that a repair could help.</summary>
    public bool IsIntact { get; init; }

    /// <summary>Whether this would be one attempt too many.</summary>
    public bool IsExhausted { get; init; }

    /// <summary>Whether the damage is a recent read error.</summary>
    public bool MayPass { get; init; }

    public bool CanReplay { get; init; }

    public bool CanPatch { get; init; }

    public bool IsRunning { get; init; }

    /// <summary>Whether a running member needs another <c>db</c>. All further findings are those of a start.</summary>
    public bool NeedsState { get; init; }

    /// <summary>The index from which the log is intact to its end; null if its end is damaged.</summary>
    public ulong? LogStart { get; init; }

    /// <summary>Whether files are set aside already, so that even a poor source is better than none.</summary>
    public bool IsBegun { get; init; }

    /// <summary>Whether peers that were only starting would have responded by now.</summary>
    public bool IsOverdue { get; init; }

    /// <summary>Why the log seems to be another member's, or null. Only the peers know of a new name.</summary>
    public string? NameMismatch { get; init; }

    /// <summary>Why the peers may not reach this member, or null.</summary>
    public string? OwnUrlProblem { get; init; }

    /// <summary>Null if none runs.</summary>
    public RepairPeers? Peers { get; init; }

    /// <summary>The URLs of the other voters that neither run nor wait at their own start.</summary>
    public IReadOnlyList<string> Silent { get; init; } = [];

    /// <summary>Where another process runs as this member, or null.</summary>
    public string? Twin { get; init; }
}

/// <summary>Decides each step of a repair (decision 72). The first row that fits counts.</summary>
internal static class RepairTable
{
    public const string Rejoin = "this member's data directory and its log away, and start it with --rejoin";
    /// <returns>The step, and the reason if a start must wait or is refused.</returns>
    public static (RepairStep Step, string? Reason) Choose(RepairFindings found) => FindRow(found) switch
    {
        (RepairStep.Wait, var reason) when found.OwnUrlProblem is { } problem => (RepairStep.Wait, $"{problem}. Besides, {reason}"),
        var row => row,
    };

    private static (RepairStep Step, string? Reason) FindRow(RepairFindings found)
    {
        var running = found.Peers?.Survey.Peers ?? [];
        var foreign = running.Where(peer => peer.Status?.History.ConflictsWith(found.History) == true).ToList();
        var sources = running.Except(foreign).Where(peer => found.IsBegun || peer.Status is not { IsStateDamaged: true }).ToList();
        var senders = sources.FindAll(peer => found.LogStart is not null && peer.Status is not null);
        var waitOrRefuse = found.IsOverdue ? RepairStep.Refuse : RepairStep.Wait;
        var silent = string.Join(", ", found.Silent);
        return found switch
        {
            { Mistake: { } mistake } => (RepairStep.Refuse, mistake),
            { IsIntact: true } => (RepairStep.None, null),
            { IsExhausted: true } => (RepairStep.Refuse, RepairFiles.TooManyAttempts),
            { CanPatch: true } => (RepairStep.Patch, null),
            { MayPass: true } => (RepairStep.Wait, "the read error may pass"),
            { CanReplay: true } => (RepairStep.Replay, null),
            { IsRunning: true } => (found.NeedsState ? RepairStep.FetchState : RepairStep.Rewrite, null),
            { Peers: null, NameMismatch: { } mismatch } => (waitOrRefuse, mismatch),
            { Peers.Self.IsEmpty: true } => (waitOrRefuse,
                $"the other members do not list it, so it was removed, or had another name or URL. To add it again, move {Rejoin}. "
                + "That adds a voter. In a trial, run \"netcdctl trial begin\" instead"),
            { Peers.Survey.ClusterVersions: [{ Major: 2 }, ..] } => (RepairStep.Refuse, "a cluster of version 2.3 has no means for it"),
            _ when senders.Exists(peer => found.IsBegun || !(peer.Status?.CommitIndex < found.LogStart)) => (RepairStep.FetchState, null),
            _ when foreign is [var other, ..] => (RepairStep.Wait,
                $"member {other.Id} has another history ({other.Status?.History}) than this member ({found.History})"),
            _ when senders.Count > 0 => (RepairStep.Wait, "every intact member is too far behind. Start the others, even damaged ones"),
            _ when running.Count > 0 && sources.Count == 0 => (RepairStep.Wait, "every member that responds is damaged too"),
            { Peers.CanBeQuorum: false } => (waitOrRefuse,
                "that takes a quorum without it, and the other voter alone is none. \"netcdctl recover\" gives the steps"),
            { Peers: null or { AreQuorum: false }, Silent: [] } => (RepairStep.Wait, "the members that it needs are damaged too"),
            { Peers: null or { AreQuorum: false } } => (RepairStep.Wait,
                $"that takes {(found.LogStart is null ? "" : "another running netcd, or ")}a quorum without it, and none responds at "
                + $"{silent}. Start those members"),
            { Peers: { IsLearnerOfEtcds: true, UnknownVoterUrls: [_, ..] unknown }, IsBegun: false } => (RepairStep.Wait,
                $"a learner needs a netcd among the voters for that, and none responds at {string.Join(", ", unknown)}. "
                + "Start those members"),
            { Silent: [_, ..] } => (RepairStep.Wait,
                $"that takes every other voter, and none responds at {silent}. Start those members, or remove them from the cluster"),
            { Twin: { } url } => (RepairStep.Refuse, $"the same member already runs at {url}"),
            { Peers.IsLearnerOfEtcds: true, IsBegun: false } => (RepairStep.Refuse,
                $"that would depose the etcd leader, and stop all writes until an election. {DamageAdvice.ReplaceLearner}"),
            _ => (RepairStep.FetchLog, null),
        };
    }
}
