using Netcd.Server.Admission;

namespace Netcd.Api.V2.Auth;

/// <summary>The identity behind a request, if known.</summary>
/// <param name="Status">The result of the login, if there was one.</param>
/// <param name="User">The user; null if the login failed or there was none.</param>
/// <param name="IsAnonymous">Whether the request had no credentials.</param>
internal readonly record struct Caller(LoginStatus Status, UserAccount? User, bool IsAnonymous)
{
    public static readonly Caller Anonymous = new(LoginStatus.Refused, User: null, IsAnonymous: true);

    public static readonly Caller Refused = new(LoginStatus.Refused, User: null, IsAnonymous: false);

    public static Caller Of(LoginResult login) => new(login.Status, login.User, IsAnonymous: false);

    public static Caller Of(UserAccount user) => new(LoginStatus.Verified, user, IsAnonymous: false);
}
