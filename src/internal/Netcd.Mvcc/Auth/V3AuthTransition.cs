using System.Text;
using Netcd.GoText;
using Netcd.Mvcc.Commands;
using Netcd.Wire;

namespace Netcd.Mvcc.Auth;

/// <summary>Computes the state after a change of users or roles, with etcd's errors and auth revisions. Pure.</summary>
/// <param name="State">The next state. It is the old one if the change was rejected or changes nothing.</param>
/// <param name="Error">Why the change was rejected; null if it was not.</param>
public readonly record struct V3AuthTransition(V3AuthState State, V3Error? Error = null)
{
    /// <param name="state">The current state.</param>
    /// <param name="change">The request.</param>
    /// <param name="hashPassword">Hashes a password that an etcd 3.4 proposed in clear text. It must be deterministic.</param>
    /// <param name="rules">The rules of the etcds that apply the same entry.</param>
    public static V3AuthTransition Of(
        V3AuthState state, V3AuthChange change, Func<V3AuthChange, string> hashPassword, ApplyRules rules = default)
    {
        var start = new V3AuthTransition(state);
        return change.Kind switch
        {
            EntryKind.AuthEnable => start.Enable(),
            EntryKind.AuthDisable => state.IsEnabled ? new(state.With(isEnabled: false, state.Revision + 1)) : start,
            EntryKind.UserAdd => start.AddUser(change, hashPassword),
            EntryKind.UserDelete => start.DeleteUser(change.User),
            EntryKind.UserChangePassword => start.ChangePassword(change, hashPassword),
            EntryKind.UserGrantRole => start.GrantRole(change.User, change.Role),
            EntryKind.UserRevokeRole => start.RevokeRole(change.User, change.Role),
            EntryKind.RoleAdd => start.AddRole(change.Role),
            EntryKind.RoleDelete => start.DeleteRole(change.Role),
            EntryKind.RoleGrantPermission => start.GrantPermission(change.Role, change.Permission, rules),
            EntryKind.RoleRevokePermission => start.RevokePermission(change.Role, change.Permission.GetValueOrDefault()),
            _ => throw new ArgumentOutOfRangeException(nameof(change), change.Kind, "Not a change of users or roles."),
        };
    }

    private V3AuthTransition Enable() =>
        State.IsEnabled ? this
        : !State.Users.TryGetValue(V3User.Root, out var root) ? Reject(V3Error.RootUserMissing)
        : !root.IsRoot ? Reject(V3Error.RootRoleMissing)
        : new(State.With(isEnabled: true, State.Revision));

    private V3AuthTransition AddUser(V3AuthChange change, Func<V3AuthChange, string> hashPassword) =>
        change.User.Length == 0 ? Reject(V3Error.UserNameEmpty)
        : State.Users.ContainsKey(change.User) ? Reject(V3Error.UserExists)
        : SetPassword(new V3User(change.User, PasswordHash: "", Roles: [], change.NoPassword), change, hashPassword);

    private V3AuthTransition DeleteUser(string name) =>
        State.IsEnabled && name == V3User.Root ? Reject(V3Error.InvalidAuthManagement)
        : !State.Users.ContainsKey(name) ? Reject(V3Error.UserNotFound)
        : Commit(State.WithUser(name, user: null));

    private V3AuthTransition ChangePassword(V3AuthChange change, Func<V3AuthChange, string> hashPassword) =>
        State.Users.TryGetValue(change.User, out var user) ? SetPassword(user, change, hashPassword) : Reject(V3Error.UserNotFound);

    private V3AuthTransition SetPassword(V3User user, V3AuthChange change, Func<V3AuthChange, string> hashPassword)
    {
        var hash = user.NoPassword ? ""
            : change.HashedPassword.Length == 0 && !change.Password.IsEmpty ? hashPassword(change)
            : DecodeHash(change.HashedPassword);
        return hash is null
            ? Reject(V3Error.NoPasswordUser)
            : Commit(State.WithUser(user.Name, user with { PasswordHash = hash, PasswordRevision = State.Revision + 1 }));
    }

    private V3AuthTransition GrantRole(string name, string role) =>
        !State.Users.TryGetValue(name, out var user) ? Reject(V3Error.UserNotFound)
        : role != V3User.Root && !State.Roles.ContainsKey(role) ? Reject(V3Error.RoleNotFound)
        : user.Roles.Contains(role) ? this
        : Commit(State.WithUser(name, user with { Roles = user.Roles.Add(role).Sort(Utf8Order.Instance) }));

    private V3AuthTransition RevokeRole(string name, string role) =>
        State.IsEnabled && name == V3User.Root && role == V3User.Root ? Reject(V3Error.InvalidAuthManagement)
        : !State.Users.TryGetValue(name, out var user) ? Reject(V3Error.UserNotFound)
        : !user.Roles.Contains(role) ? Reject(V3Error.RoleNotGranted)
        : Commit(WithoutRole(State, user, role));

    private V3AuthTransition AddRole(string name) =>
        name.Length == 0 ? Reject(V3Error.RoleNameEmpty)
        : State.Roles.ContainsKey(name) ? Reject(V3Error.RoleExists)
        : Commit(State.WithRole(name, new V3Role(name, Permissions: [])));

    private V3AuthTransition DeleteRole(string name) =>
        State.IsEnabled && name == V3User.Root ? Reject(V3Error.InvalidAuthManagement)
        : !State.Roles.ContainsKey(name) ? Reject(V3Error.RoleNotFound)
        : Commit(State.Users.Values
            .Where(user => user.Roles.Contains(name))
            .Aggregate(State.WithRole(name, role: null), (state, user) => WithoutRole(state, user, name)));

    private V3AuthTransition GrantPermission(string name, V3Permission? permission, ApplyRules rules)
    {
        if (permission is not { Keys: var keys } granted)
        {
            return Reject(V3Error.PermissionNotGiven);
        }

        if (!rules.HasFlag(ApplyRules.StoresInvalidPermissions)
            && (keys.Key.IsEmpty || !(keys.IsOneKey || keys.IsOpen || keys.Key.Span.SequenceCompareTo(keys.End.Span) < 0)))
        {
            return Reject(V3Error.InvalidAuthManagement);
        }

        if (!State.Roles.TryGetValue(name, out var role))
        {
            return Reject(V3Error.RoleNotFound);
        }

        // etcd compares only the first permission that starts at the key, so the same range can be listed twice.
        var all = role.Permissions;
        var first = all.Count(other => other.Keys.Key.Span.SequenceCompareTo(keys.Key.Span) < 0);
        var end = all.Count(other => other.Keys.Key.Span.SequenceCompareTo(keys.Key.Span) <= 0);
        all = first < end && all[first].IsOn(keys) ? all.SetItem(first, granted)
            : rules.HasFlag(ApplyRules.SortsLikeGo) && GoPermissionSort.MayReorder(all.Length + 1) ? GoPermissionSort.Add(all, granted)
            : all.Insert(end, granted);
        return Commit(State.WithPermissionsAt(keys.Key, role with { Permissions = all }));
    }

    private V3AuthTransition RevokePermission(string name, V3Permission revoked) =>
        !State.Roles.TryGetValue(name, out var role) ? Reject(V3Error.RoleNotFound)
        : !role.Permissions.Any(granted => granted.IsOn(revoked.Keys)) ? Reject(V3Error.PermissionNotGranted)
        : Commit(State.WithPermissionsAt(
            revoked.Keys.Key, role with { Permissions = role.Permissions.RemoveAll(granted => granted.IsOn(revoked.Keys)) }));

    private V3AuthTransition Reject(V3Error error) => this with { Error = error };

    private static V3AuthTransition Commit(V3AuthState next) => new(next.With(next.IsEnabled, next.Revision + 1));

    private static V3AuthState WithoutRole(V3AuthState state, V3User user, string role) =>
        state.WithUser(user.Name, user with { Roles = user.Roles.Remove(role) });

    private static string? DecodeHash(string base64) => GoBase64.TryDecode(base64) is { } hash ? Encoding.Latin1.GetString(hash) : null;
}
