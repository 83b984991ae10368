namespace Netcd.Client.V3;

/// <summary>Messages of <see cref="NetcdV3Exception"/> that callers act on. The v3 API identifies errors only by their text.</summary>
public static class V3Errors
{
    /// <summary>The requested revision is no longer stored.</summary>
    public const string Compacted = "etcdserver: mvcc: required revision has been compacted";

    /// <summary>The lease has expired, was revoked or never existed.</summary>
    public const string LeaseNotFound = "etcdserver: requested lease not found";

    /// <summary>The user's roles do not allow the request.</summary>
    public const string PermissionDenied = "etcdserver: permission denied";

    /// <summary>Authentication is enabled, and the request has no user.</summary>
    public const string UserEmpty = "etcdserver: user name is empty";

    /// <summary>A login was attempted while authentication is disabled.</summary>
    public const string AuthNotEnabled = "etcdserver: authentication is not enabled";

    /// <summary>The token has expired or was revoked.</summary>
    public const string InvalidToken = "etcdserver: invalid auth token";

    /// <summary>Users or roles have changed since the token was issued.</summary>
    public const string OldAuthRevision = "etcdserver: revision of auth store is old";

    /// <summary>The member knows no leader.</summary>
    public const string NoLeader = "etcdserver: no leader";

    /// <summary>The member is a learner, which serves only serializable reads and its status.</summary>
    public const string Learner = "etcdserver: rpc not supported for learner";
}
