using System.Collections.Immutable;

namespace Netcd.Server.Admission;

/// <summary>A user of either API, as a login sees it. v2 also stores this form. Immutable.</summary>
public sealed record UserAccount
{
    public const string RootName = "root";

    /// <summary>The role that may do everything.</summary>
    public const string RootRole = "root";

    public required string Name { get; init; }

    /// <summary>The bcrypt hash. Never sent to a client or logged.</summary>
    public string PasswordHash { get; init; } = "";

    /// <summary>
    /// The names of the user's roles, which need not exist. The default array if none were ever granted, which etcd shows as
    /// <c>null</c>.
    /// </summary>
    public ImmutableArray<string> Roles { get; init; }

    public bool IsRoot => HasRole(RootRole);

    /// <summary>The user <c>root</c> always has the role <c>root</c>, whatever is stored.</summary>
    public UserAccount WithRootRole() => Name == RootName && !IsRoot
        ? this with { Roles = [.. Roles.IsDefault ? [] : Roles, RootRole] }
        : this;

    private bool HasRole(string role) => !Roles.IsDefault && Roles.Contains(role);
}
