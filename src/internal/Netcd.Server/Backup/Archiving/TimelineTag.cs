using Netcd.Raft;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Cluster;

namespace Netcd.Server.Backup.Archiving;

/// <summary>A cluster's identity in the backup. Of two that its members have, the one that was chosen later counts.</summary>
/// <param name="History">The timeline.</param>
/// <param name="Term">The last term in which a writer chose it; 0 for a timeline that a member has found in the bucket.</param>
/// <param name="Index">The index when a writer first chose it.</param>
internal readonly record struct TimelineTag(uint History, ulong Term, ulong Index)
{
    public string TimelineId => $"{History:x8}";

    /// <summary>Returns null for any other text.</summary>
    public static TimelineTag? Parse(string text) =>
        ChainName.ReadNumbers(text) is [var history, var term, var index, ..] ? new TimelineTag((uint)history, term, index) : null;

    /// <summary>Reads what a peer says of the backup in its status.</summary>
    /// <returns>Null if it says nothing, as an etcd. Otherwise its tag, if it has one, and its claim's writer or 0.</returns>
    public static (TimelineTag? Tag, uint Writer)? ReadStatus(ClusterStatus? status, MemberId peer) =>
        status is { Backup: { } text } && status.ReportedBy == $"{peer}"
            ? (Parse(text), ChainName.ReadNumbers(text) is [_, _, _, var writer] ? (uint)writer : 0)
            : null;

    public bool Replaces(TimelineTag? other) =>
        other is not { } old || (Term, Index, History).CompareTo((old.Term, old.Index, old.History)) > 0;

    public override string ToString() => $"{TimelineId}-{Term:x16}-{Index:x16}";
}
