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

    /// <summary>The caller has no credentials, or a new user has no name.</summary>
    UserNameEmpty,

    PermissionDenied,

    /// <summary>Users or roles have changed since the caller was authenticated.</summary>
    AuthRevisionOld,

    UserNotFound,

    UserExists,

    RootUserMissing,

    RootRoleMissing,

    /// <summary>The change would leave no root while authentication is on, or the range of a permission is empty.</summary>
    InvalidAuthManagement,

    /// <summary>The user has no password, or the hash in the request is not base64.</summary>
    NoPasswordUser,

    RoleNameEmpty,

    RoleNotFound,

    RoleExists,

    RoleNotGranted,

    PermissionNotGiven,

    PermissionNotGranted,
}
