namespace Netcd.Disk.Backend.InPlace;

/// <summary>A compaction whose discarded revisions may be removed from the file.</summary>
/// <param name="Revision">The compacted revision. All records from it on stay.</param>
/// <param name="ListSurvivors">Lists the earlier ones that stay, in order, from a main revision on.</param>
public sealed record KeyCompaction(long Revision, Func<long, IEnumerable<RevisionId>> ListSurvivors);
