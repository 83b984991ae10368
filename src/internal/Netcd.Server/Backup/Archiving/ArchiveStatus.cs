using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Archiving;

/// <summary>How far the continuous backup is, as one member knows it. Only the writer knows the times.</summary>
/// <param name="IsWriter">Whether this member writes it.</param>
/// <param name="LastWrite">When the last write in it was applied; null before the first base.</param>
/// <param name="BehindSince">When the oldest write that it lacks was applied; null if it has all.</param>
/// <param name="Gaps">The gaps that this member has found since its start.</param>
public sealed record ArchiveStatus(bool IsWriter, DateTimeOffset? LastWrite, DateTimeOffset? BehindSince, long Gaps)
{
    public ArchiverState State { get; init; }

    /// <summary>The time since <see cref="BehindSince"/>.</summary>
    public TimeSpan? Lag { get; init; }

    /// <summary>The time since <see cref="LastWrite"/>.</summary>
    public TimeSpan? LastWriteAge { get; init; }

    /// <summary>Whether this member has found that the writer uses another directory or bucket.</summary>
    public bool IsApart { get; init; }

    /// <summary>Whether this member could not write it as a leader, because its requests to the object store fail.</summary>
    public bool IsUnreachable { get; init; }

    /// <summary>The bases of any timeline that are in clear text, although this writer has a key.</summary>
    public int ClearBases { get; init; }

    /// <summary>The timelines with writes that the cluster lacks, until a person dismisses them.</summary>
    public IReadOnlyList<string> LeftBehind { get; init; } = [];

    /// <summary>Why the last base, or an agent's last snapshot, has failed; null if it has not.</summary>
    public string? SnapshotFailure { get; init; }

    /// <summary>Whether the newest base, or a segment after it, is lost or damaged.</summary>
    public bool NeedsBase { get; init; }

    /// <summary>That damage, or else one in a kept point or in the content of an earlier base; null if none is known.</summary>
    public string? Damage { get; init; }

    /// <summary>When a member last read a whole base, in Unix time; 0 if none has, and null for an agent.</summary>
    public long? LastReadingMs { get; init; }

    /// <summary>The lost or damaged objects that this writer has found since its start. Each may be a gap.</summary>
    public long Losses { get; init; }

    /// <summary>The newest of each kind; null until the writer has read them.</summary>
    public IReadOnlyList<Verification>? Verifications { get; init; }

    /// <summary>Whether this member has stopped, and waits until its claim lets it upload the last writes.</summary>
    internal bool AwaitsTrial { get; init; }

    /// <summary>The last entry that can be restored; 0 unless this member is the confirmed writer.</summary>
    internal ulong SavedIndex { get; init; }

    /// <summary>What this member's newest writes take in memory.</summary>
    internal long TailBytes { get; init; }

    /// <summary>The claim with which this member writes; 0 if it has none.</summary>
    internal uint Writer { get; init; }
}
