using Netcd.Raft;

namespace Netcd.Server.Backup.Archiving;

/// <summary>What the members have said of the timeline.</summary>
/// <remarks>Only members that can carry a tag count. Two majorities that meet in an etcd would not learn of each other.</remarks>
/// <param name="HasQuorum">Whether a majority has responded.</param>
/// <param name="IsSpread">Whether a majority has this member's tag.</param>
/// <param name="IsUnanimous">Whether all have responded, and have this member's tag.</param>
/// <param name="Writer">The claim with which a confirmed peer writes the timeline now; 0 if none does.</param>
internal sealed record TimelineProbe(bool HasQuorum, bool IsSpread, bool IsUnanimous, uint Writer)
{
    /// <summary>The last entry that this peer has uploaded; 0 if it does not say.</summary>
    public ulong SavedIndex { get; init; }

    /// <param name="members">The size of the cluster.</param>
    /// <param name="responses">This member's and those of its peers; null for one that cannot carry a tag.</param>
    /// <param name="tag">This member's tag.</param>
    /// <param name="writer">The claim of a confirmed peer, or 0.</param>
    public static TimelineProbe Of(
        int members, IReadOnlyCollection<(TimelineTag? Tag, uint Writer)?> responses, TimelineTag? tag, uint writer)
    {
        var tags = responses.OfType<(TimelineTag? Tag, uint Writer)>().Select(static response => response.Tag).ToList();
        var (carriers, agreeing) = (members - (responses.Count - tags.Count), tags.Count(other => other == tag));
        var majority = Majority.Of(carriers);
        return new TimelineProbe(tags.Count >= majority, agreeing >= majority, agreeing == carriers, writer);
    }
}
