using System.Collections.Immutable;
using System.Text;
using Netcd.Mvcc.Auth;
using Netcd.Wire;

namespace Netcd.Simulation.Checks.V3;

/// <summary>A model of users and roles that shares no logic with the server. Immutable.</summary>
/// <remarks>It relies on the simulated clients: their ranges start at different keys, none are adjacent, and only root is root.</remarks>
internal sealed record AuthModel
{
    public const string Root = "root";

    public bool IsEnabled { get; private init; }

    private ulong Revision { get; init; } = 1;

    private ImmutableHashSet<string> Users { get; init; } = [];

    private ImmutableHashSet<string> Roles { get; init; } = [];

    private ImmutableHashSet<(string User, string Role)> Grants { get; init; } = [];

    private ImmutableDictionary<(string Role, string Key, string End), V3PermissionType> Permissions { get; init; } =
        ImmutableDictionary<(string, string, string), V3PermissionType>.Empty;

    /// <summary>Copies a member's state, for comparison.</summary>
    public static AuthModel Of(V3AuthState state) => new()
    {
        IsEnabled = state.IsEnabled,
        Revision = state.Revision,
        Users = [.. state.Users.Keys],
        Roles = [.. state.Roles.Keys],
        Grants = [.. state.Users.Values.SelectMany(user => user.Roles.Select(role => (user.Name, role)))],
        Permissions = state.Roles.Values
            .SelectMany(role => role.Permissions.Select(granted => KeyValuePair.Create(IdOf(role.Name, granted), granted.Type)))
            .ToImmutableDictionary(),
    };

    public bool HasUser(string user) => Users.Contains(user);

    public bool HasRole(string role) => Roles.Contains(role);

    public bool HasGrant(string user, string role) => Grants.Contains((user, role));

    public bool Allows(string user, IEnumerable<KeyAccess> needs) => !IsEnabled || needs.All(need => Permissions.Any(granted =>
        HasGrant(user, granted.Key.Role)
        && granted.Value != (need.IsWrite ? V3PermissionType.Read : V3PermissionType.Write)
        && need.IsWithin(granted.Key.Key, granted.Key.End)));

    /// <summary>Returns the state after a change. It is this instance if the change must be rejected.</summary>
    public AuthModel Apply(V3AuthChange change, string? caller)
    {
        var (user, role, next) = (change.User, change.Role, this with { Revision = Revision + 1 });
        var permission = change.Permission.GetValueOrDefault();
        return change.Kind switch
        {
            _ when IsEnabled && caller != Root => this,
            EntryKind.AuthEnable when HasGrant(Root, Root) => this with { IsEnabled = true },
            EntryKind.AuthDisable when IsEnabled => next with { IsEnabled = false },
            EntryKind.UserAdd when !HasUser(user) => next with { Users = Users.Add(user) },
            EntryKind.RoleAdd when !HasRole(role) => next with { Roles = Roles.Add(role) },
            EntryKind.UserDelete when HasUser(user) =>
                next with { Users = Users.Remove(user), Grants = [.. Grants.Where(grant => grant.User != user)] },
            EntryKind.RoleDelete when HasRole(role) => next with
            {
                Roles = Roles.Remove(role),
                Grants = [.. Grants.Where(grant => grant.Role != role)],
                Permissions = Permissions.RemoveRange(Permissions.Keys.Where(id => id.Role == role)),
            },
            EntryKind.UserGrantRole when HasUser(user) && (role == Root || HasRole(role)) && !HasGrant(user, role) =>
                next with { Grants = Grants.Add((user, role)) },
            EntryKind.UserRevokeRole when HasGrant(user, role) => next with { Grants = Grants.Remove((user, role)) },
            EntryKind.RoleGrantPermission when HasRole(role) =>
                next with { Permissions = Permissions.SetItem(IdOf(role, permission), permission.Type) },
            EntryKind.RoleRevokePermission when Permissions.ContainsKey(IdOf(role, permission)) =>
                next with { Permissions = Permissions.Remove(IdOf(role, permission)) },
            _ => this,
        };
    }

    /// <summary>Describes the whole state. Equal states have equal descriptions.</summary>
    public override string ToString() =>
        $"auth {(IsEnabled ? "on" : "off")} at revision {Revision}: {Sorted(Users)} {Sorted(Roles)} {Sorted(Grants)} {Sorted(Permissions)}";

    private static string Sorted<T>(IEnumerable<T> items) =>
        $"[{string.Join(", ", items.Select(static item => $"{item}").Order(StringComparer.Ordinal))}]";

    private static (string Role, string Key, string End) IdOf(string role, V3Permission permission) =>
        (role, Encoding.UTF8.GetString(permission.Keys.Key.Span), Encoding.UTF8.GetString(permission.Keys.End.Span));
}

/// <summary>A read or write of a key or, if there is an end, of a range.</summary>
internal sealed record KeyAccess(string Key, string End, bool IsWrite)
{
    public bool IsWithin(string key, string end) => end.Length == 0
        ? (Key, End) == (key, end)
        : string.CompareOrdinal(key, Key) <= 0 && string.CompareOrdinal(End.Length == 0 ? $"{Key}\0" : End, end) <= 0;
}
