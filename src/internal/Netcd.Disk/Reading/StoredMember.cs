namespace Netcd.Disk.Reading;

/// <summary>The contents of a data directory, for read-only tools.</summary>
/// <param name="Content">The state that a member would recover.</param>
/// <param name="Torn">The location of a torn last write, which a restart repairs; null if there is none.</param>
public sealed record StoredMember(RecoveredState Content, StoredRecord? Torn)
{
    /// <summary>Whether an etcd 3 was the last to write the log.</summary>
    public bool IsFromEtcd { get; init; }
}
