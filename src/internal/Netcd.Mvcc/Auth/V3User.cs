using System.Collections.Immutable;

namespace Netcd.Mvcc.Auth;

/// <summary>A user of the v3 API (etcd's <c>authpb.User</c>).</summary>
/// <param name="Name">The name.</param>
/// <param name="PasswordHash">The bcrypt hash, one character per stored byte. Empty if no password matches.</param>
/// <param name="Roles">The names of its roles, in byte order.</param>
/// <param name="NoPassword">Whether the user authenticates only with a client certificate.</param>
public sealed record V3User(string Name, string PasswordHash, ImmutableArray<string> Roles, bool NoPassword)
{
    /// <summary>The name of the user that must exist while authentication is on, and of the role that may do everything.</summary>
    public const string Root = "root";

    /// <summary>The auth revision at which it got its password; null if it was loaded, since etcd's format has no such field.</summary>
    internal ulong? PasswordRevision { get; init; }

    public bool IsRoot => Roles.Contains(Root);

    /// <summary>Omits the password hash.</summary>
    public override string ToString() => Name;
}
