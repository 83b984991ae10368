using Netcd.Mvcc.Auth;

namespace Netcd.Api.V3.Auth;

/// <summary>The user that a token, password or certificate proves.</summary>
/// <param name="User">The user's name.</param>
/// <param name="AuthRevision">The auth revision in a JWT. Null for all other credentials, which hold until the password changes.</param>
internal sealed record Principal(string User, ulong? AuthRevision = null)
{
    /// <summary>The user's password hash when the credentials were verified. Null if there was no such user.</summary>
    public string? PasswordHash { get; init; }

    /// <summary>What a JWT says of its user's password at the login. Null in a token of etcd.</summary>
    public string? PasswordDigest { get; init; }

    /// <summary>Whether a certificate proves it. Only then the name need not be a user's.</summary>
    public bool IsByCertificate { get; init; }

    /// <summary>Whether it has a JWT from before the last change of users or roles, which may have been that of its password.</summary>
    public bool HasOldToken { get; private init; }

    /// <summary>Whether it holds beyond the expiry of its token.</summary>
    public bool IsLasting { get; private init; }

    public V3Identity At(V3AuthState auth) => new(User, AuthRevision ?? auth.Revision);

    /// <summary>Binds credentials that involve no password to the one that the user has now.</summary>
    public Principal VerifiedAt(V3AuthState auth) =>
        this with { PasswordHash = PasswordHashAt(auth), HasOldToken = AuthRevision < auth.Revision };

    /// <summary>Returns the principal of a call that goes on for as long as its user keeps the password and the permission.</summary>
    public Principal ToLasting() => IsLasting || HasOldToken ? this : this with { AuthRevision = null, IsLasting = true };

    /// <summary>Whether the credentials must be verified again, because the user has got a new password or was deleted.</summary>
    public bool IsOutdatedAt(V3AuthState auth) => PasswordHash != PasswordHashAt(auth);

    /// <summary>Whether it has a JWT that is older than its user's password. Such a token proves nothing, not even for root.</summary>
    /// <remarks>The digest decides only in doubt, since members that came from etcd 3.4 have different hashes of one password.</remarks>
    public bool PredatesPassword(V3AuthState auth) =>
        AuthRevision is { } issuedAt && (auth.HasNewPassword(User, issuedAt) || (MayPredatePassword(auth) && HasOtherPassword(auth)));

    /// <summary>Whether that cannot be ruled out. A restarted member does not know when each password was set.</summary>
    public bool MayPredatePassword(V3AuthState auth) => AuthRevision is { } issuedAt && auth.MayHaveNewPassword(User, issuedAt);

    /// <summary>Omits the password hash.</summary>
    public override string ToString() => User;

    /// <summary>A token without a digest cannot show that the password is the same.</summary>
    private bool HasOtherPassword(V3AuthState auth) =>
        PasswordDigest != Server.Admission.PasswordHash.DigestSalt(PasswordHashAt(auth) ?? "");

    private string? PasswordHashAt(V3AuthState auth) => auth.Users.GetValueOrDefault(User)?.PasswordHash;
}
