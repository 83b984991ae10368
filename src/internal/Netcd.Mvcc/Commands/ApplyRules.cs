namespace Netcd.Mvcc.Commands;

/// <summary>The ways in which an etcd release, or netcd 0.1.0, applies an entry otherwise than netcd does on its own.</summary>
/// <remarks>The values are stored in log entries.</remarks>
[Flags]
public enum ApplyRules
{
    None = 0,

    /// <summary>A writing transaction is applied even if a top-level range is at a compacted or future revision.</summary>
    SkipsRangeErrors = 1,

    /// <summary>A nested transaction needs no permission.</summary>
    SkipsNestedPermissions = 2,

    /// <summary>A put in a transaction needs no permission for <c>prev_kv</c>, or on the keys of its lease.</summary>
    SkipsTxnPutPermissions = 4,

    /// <summary>A permission with an empty key or an empty range is stored.</summary>
    StoresInvalidPermissions = 8,

    /// <summary>Root may not revoke a lease with keys at an old auth revision.</summary>
    ChecksRootRevision = 16,

    /// <summary>A put in a nested transaction fails under the NOSPACE alarm.</summary>
    RejectsNestedPuts = 32,

    /// <summary>A permission with an empty key starts at the first key, as in netcd 0.1.0.</summary>
    HonorsEmptyKeys = 64,

    /// <summary>The opposite of <see cref="SkipsRangeErrors"/>. It changes nothing, but an entry with it names its rules.</summary>
    ChecksRanges = 128,

    /// <summary>A grant leaves the permissions that start at one key in the order of Go's sort, not in that of their grants.</summary>
    SortsLikeGo = 256,

    /// <summary>The rules that this release knows. An entry with another stops it, so read decision 40 before you add one.</summary>
    All = SkipsRangeErrors | SkipsNestedPermissions | SkipsTxnPutPermissions | StoresInvalidPermissions | ChecksRootRevision
        | RejectsNestedPuts | HonorsEmptyKeys | ChecksRanges | SortsLikeGo,
}
