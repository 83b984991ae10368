namespace Netcd.Server.Options;

/// <summary>The retention rule for automatic compaction of the v3 store. Immutable.</summary>
/// <param name="Period">Compacts revisions older than this. Zero disables periodic compaction.</param>
/// <param name="Revisions">Keeps only this many revisions. 0 disables compaction by revision count.</param>
public sealed record CompactionRule(TimeSpan Period, long Revisions)
{
    public static readonly CompactionRule KeepAll = new(Period: default, Revisions: 0);
}
