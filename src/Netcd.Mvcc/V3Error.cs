namespace Netcd.Mvcc;

/// <summary>Why a v3 request was rejected.</summary>
public enum V3Error
{
    /// <summary>A put that keeps the existing value or lease found no such key.</summary>
    KeyNotFound,
    LeaseNotFound,
    LeaseExists,
    LeaseTtlTooLarge,

    /// <summary>The revision has been compacted.</summary>
    Compacted,

    /// <summary>The revision does not exist yet.</summary>
    FutureRevision,

    /// <summary>The NOSPACE alarm is active.</summary>
    NoSpace,

    /// <summary>The CORRUPT alarm is active.</summary>
    Corrupt,
}
