using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Reading;

/// <summary>Where a running cluster stands, in the API that is read. The other API's number is null.</summary>
public sealed record ClusterPosition(long? Revision, ulong? V2Index)
{
    /// <summary>The timeline that it reports to write. A cluster ID proves nothing: one that was started anew has the same.</summary>
    public string? TimelineId { get; init; }

    internal bool IsAt(ArchivePoint point) => Revision == point.Revision || V2Index == point.V2Index;
}
