using Netcd.Mvcc.Auth;

namespace Netcd.Api.V3.Auth;

/// <summary>The user that a token, password or certificate proves.</summary>
/// <param name="User">The user's name.</param>
/// <param name="AuthRevision">The auth revision in a JWT. Null for all other credentials, which hold at any revision.</param>
internal sealed record Principal(string User, ulong? AuthRevision = null)
{
    public V3Identity At(V3AuthState auth) => new(User, AuthRevision ?? auth.Revision);
}
