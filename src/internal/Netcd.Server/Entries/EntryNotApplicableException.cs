using Netcd.Raft.Log;

namespace Netcd.Server.Entries;

/// <summary>A committed entry cannot be applied. Skipping it would make this member diverge from the others.</summary>
public sealed class EntryNotApplicableException(EntryId entry, string reason)
    : InvalidOperationException($"The log entry at index {entry.Index} of term {entry.Term} cannot be applied: {reason}.");
