using System.Text;
using Netcd.Mvcc.Auth;
using Netcd.Wire;

namespace Netcd.Agent;

/// <summary>Turns one state of users and roles into another by log entries. No watch reports their changes.</summary>
internal static class UserChanges
{
    public static bool AreSame(V3AuthState first, V3AuthState second) => Describe(first).SequenceEqual(Describe(second));

    /// <summary>Deletes all users and roles, and creates the new ones.</summary>
    public static IEnumerable<V3AuthChange> Between(V3AuthState old, V3AuthState wanted) =>
    [
        new(EntryKind.AuthDisable),
        .. old.Users.Keys.Select(static name => new V3AuthChange(EntryKind.UserDelete) { User = name }),
        .. old.Roles.Keys.Select(static name => new V3AuthChange(EntryKind.RoleDelete) { Role = name }),
        .. Create(wanted),
    ];

    private static IEnumerable<string> Describe(V3AuthState state) =>
        Create(state).Select(static change => $"{change.Kind} {Convert.ToHexString(V3AuthCodec.EncodeChange(change))}");

    private static IEnumerable<V3AuthChange> Create(V3AuthState state)
    {
        foreach (var role in state.Roles.Values)
        {
            yield return new(EntryKind.RoleAdd) { Role = role.Name };
            foreach (var permission in role.Permissions)
            {
                yield return new(EntryKind.RoleGrantPermission) { Role = role.Name, Permission = permission };
            }
        }

        foreach (var user in state.Users.Values)
        {
            var hash = Convert.ToBase64String(Encoding.Latin1.GetBytes(user.PasswordHash));
            yield return new(EntryKind.UserAdd) { User = user.Name, HashedPassword = hash, NoPassword = user.NoPassword };
            foreach (var role in user.Roles)
            {
                yield return new(EntryKind.UserGrantRole) { User = user.Name, Role = role };
            }
        }

        if (state.IsEnabled)
        {
            yield return new(EntryKind.AuthEnable);
        }
    }
}
