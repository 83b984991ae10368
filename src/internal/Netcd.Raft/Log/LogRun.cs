namespace Netcd.Raft.Log;

/// <summary>Consecutive committed entries of one term. In a list of runs, the first only names the entry before the others.</summary>
/// <param name="Last">The last of them.</param>
/// <param name="Bytes">About what they take on disk.</param>
public readonly record struct LogRun(EntryId Last, long Bytes);
