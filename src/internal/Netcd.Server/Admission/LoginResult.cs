namespace Netcd.Server.Admission;

/// <summary>The result of a login.</summary>
/// <param name="Status">The outcome.</param>
/// <param name="User">The user, only if <paramref name="Status"/> is <see cref="LoginStatus.Verified"/>.</param>
public readonly record struct LoginResult(LoginStatus Status, UserAccount? User);

/// <summary>The outcome of a login.</summary>
public enum LoginStatus
{
    /// <summary>The user does not exist, or the password is wrong.</summary>
    Refused,

    Verified,

    /// <summary>Too many logins are waiting for verification. Try again later.</summary>
    TooMany,
}
