using Netcd.Wire;

namespace Netcd.Mvcc.Auth;

/// <summary>A request of the Auth service, which most often changes users or roles. Its kind says which properties count.</summary>
/// <remarks>Names are strings of <see cref="AuthName"/>.</remarks>
public sealed record V3AuthChange(EntryKind Kind)
{
    public string User { get; init; } = "";

    public string Role { get; init; } = "";

    /// <summary>Null if the request has none.</summary>
    public V3Permission? Permission { get; init; }

    /// <summary>The clear text, which etcd 3.4 hashes when it applies the entry. It counts only if there is no hash.</summary>
    public ReadOnlyMemory<byte> Password { get; init; }

    /// <summary>The base64 of the bcrypt hash, which etcd 3.5 and netcd propose.</summary>
    public string HashedPassword { get; init; } = "";

    public bool NoPassword { get; init; }

    /// <summary>Whether a netcd proposed this UserAdd or RoleAdd. No member may skip it then.</summary>
    public bool IsFromNetcd { get; init; }

    /// <summary>Describes the change without its secrets.</summary>
    public override string ToString() => $"{Kind} {User} {Role}";
}
