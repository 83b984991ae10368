namespace Netcd.Simulation.Backup;

/// <summary>A mistake that the backup could make, planted in the object store, the disk, the peers or the reader.</summary>
internal enum BackupMistake
{
    None,

    /// <summary>A segment counts as uploaded although the object store never got it.</summary>
    LoseSegment,

    /// <summary>All writers use the same names, and rely on the object store's conditional write.</summary>
    ShareNames,

    /// <summary>A cluster does not void the claim of its copy.</summary>
    SpareCopies,

    /// <summary>Every earlier writer counts as stopped, so a copy uploads without a trial.</summary>
    SkipTrial,

    /// <summary><c>--force-new-cluster</c> keeps the tag.</summary>
    KeepTagWhenForced,

    /// <summary>The members neither store the tag nor report it to each other, and so infer it from the log.</summary>
    ForgetTag,

    /// <summary>A restore takes the time of a restart, or of a wrong clock, for the time of the write.</summary>
    TrustLateTimes,

    /// <summary>The status takes a chain's first manifest and last segment as proof of all objects between them.</summary>
    TrustEnds,

    /// <summary>The writer checks its objects only at its start.</summary>
    SkipChecks,
}
