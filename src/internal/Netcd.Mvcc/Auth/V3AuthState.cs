using System.Collections.Concurrent;
using System.Collections.Immutable;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Auth;

/// <summary>The users and roles of the v3 API at one auth revision. Immutable, so any thread reads it without a lock.</summary>
public sealed class V3AuthState
{
    public static readonly V3AuthState Empty = new(
        isEnabled: false,
        revision: 1,
        ImmutableSortedDictionary.Create<string, V3User>(Utf8Order.Instance),
        ImmutableSortedDictionary.Create<string, V3Role>(Utf8Order.Instance),
        sizeBytes: 0,
        digest: 0);

    private const int RecordOverheadBytes = 128;
    private const int ElementOverheadBytes = 64;

    private readonly ConcurrentDictionary<string, UserPermissions> _permissions =
        new(concurrencyLevel: 1, capacity: 0, StringComparer.Ordinal);

    // Users with the same roles share one result.
    private readonly ConcurrentDictionary<string, UserPermissions> _permissionsByRoles =
        new(concurrencyLevel: 1, capacity: 0, StringComparer.Ordinal);

    private V3AuthState(
        bool isEnabled,
        ulong revision,
        ImmutableSortedDictionary<string, V3User> users,
        ImmutableSortedDictionary<string, V3Role> roles,
        long sizeBytes,
        ulong digest) => (IsEnabled, Revision, Users, Roles, SizeBytes, Digest) = (isEnabled, revision, users, roles, sizeBytes, digest);

    public bool IsEnabled { get; }

    /// <summary>Whether authentication is or was on. Until then, etcd stores no switch.</summary>
    public bool WasEnabled { get; private init; }

    /// <summary>Whether there is or was a user or a role.</summary>
    public bool IsUsed => Revision > 1 || !Users.IsEmpty || !Roles.IsEmpty;

    /// <summary>Starts at 1, and grows with each change of a user or role, and when authentication is disabled.</summary>
    public ulong Revision { get; }

    public ImmutableSortedDictionary<string, V3User> Users { get; }

    public ImmutableSortedDictionary<string, V3Role> Roles { get; }

    /// <summary>An estimate of the memory of all users and roles.</summary>
    public long SizeBytes { get; }

    /// <summary>The hashes of all users and roles, combined by XOR. It covers no password.</summary>
    public ulong Digest { get; }

    /// <summary>The auth revision of the <c>db</c> that this state began with.</summary>
    private ulong LoadedRevision { get; init; }

    /// <summary>Whether a user is known to have got its present password after an auth revision.</summary>
    public bool HasNewPassword(string name, ulong since) => Users.TryGetValue(name, out var user) && since < user.PasswordRevision;

    /// <summary>Whether a user may have got its present password after an auth revision. Before the last load, any change counts.</summary>
    public bool MayHaveNewPassword(string name, ulong since) =>
        Users.TryGetValue(name, out var user) && since < (user.PasswordRevision ?? LoadedRevision);

    internal V3AuthState With(bool isEnabled, ulong revision) =>
        new(isEnabled, revision, Users, Roles, SizeBytes, Digest) { WasEnabled = WasEnabled || isEnabled, LoadedRevision = LoadedRevision };

    internal V3AuthState LoadedAt(ulong revision) =>
        new(IsEnabled, revision, Users, Roles, SizeBytes, Digest) { WasEnabled = WasEnabled, LoadedRevision = revision };

    /// <summary>Replaces a user, or deletes it if <paramref name="user"/> is null.</summary>
    internal V3AuthState WithUser(string name, V3User? user) => new(
        IsEnabled,
        Revision,
        user is null ? Users.Remove(name) : Users.SetItem(name, user),
        Roles,
        SizeBytes + SizeOf(user) - SizeOf(Users.GetValueOrDefault(name)),
        Digest ^ AuthDigest.Of(user) ^ AuthDigest.Of(Users.GetValueOrDefault(name)))
    { WasEnabled = WasEnabled, LoadedRevision = LoadedRevision };

    /// <summary>Replaces a role, or deletes it if <paramref name="role"/> is null.</summary>
    internal V3AuthState WithRole(string name, V3Role? role) => new(
        IsEnabled,
        Revision,
        Users,
        role is null ? Roles.Remove(name) : Roles.SetItem(name, role),
        SizeBytes + SizeOf(role) - SizeOf(Roles.GetValueOrDefault(name)),
        Digest ^ AuthDigest.Of(role) ^ AuthDigest.Of(Roles.GetValueOrDefault(name)))
    { WasEnabled = WasEnabled, LoadedRevision = LoadedRevision };

    /// <summary>Replaces a role by one that differs only in the permissions that start at a key. Only those are hashed.</summary>
    internal V3AuthState WithPermissionsAt(ReadOnlyMemory<byte> key, V3Role role)
    {
        var before = Narrow(Roles[role.Name]);
        var after = Narrow(role);
        return new(
            IsEnabled,
            Revision,
            Users,
            Roles.SetItem(role.Name, role),
            SizeBytes + SizeOf(after) - SizeOf(before),
            Digest ^ AuthDigest.Of(after) ^ AuthDigest.Of(before))
        { WasEnabled = WasEnabled, LoadedRevision = LoadedRevision };

        V3Role Narrow(V3Role whole) =>
            whole with { Permissions = [.. whole.Permissions.Where(granted => granted.Keys.Key.Span.SequenceEqual(key.Span))] };
    }

    /// <summary>Returns what all roles of a user allow, merged once per auth revision. Null if there is no such user.</summary>
    internal UserPermissions? PermissionsOf(string name) =>
        _permissions.TryGetValue(name, out var cached) ? cached
        : Users.TryGetValue(name, out var user) ? _permissions.GetOrAdd(name, FindOrMerge(user))
        : null;

    /// <summary>Whether one of a user's permissions, as it was granted, starts in a range and does not reach its end.</summary>
    internal bool HasPermissionWithin(V3User user, KeyRange keys) => user.Roles
        .SelectMany(role => Roles.GetValueOrDefault(role)?.Permissions ?? [])
        .Any(granted => keys.Contains(granted.Keys.Key.Span) && !granted.Keys.Contains(keys.End.Span));

    private UserPermissions FindOrMerge(V3User user) =>
        _permissionsByRoles.GetOrAdd(string.Concat(user.Roles.Select(static role => $"{role.Length}:{role}")), _ => Merge(user));

    private UserPermissions Merge(V3User user)
    {
        V3Permission[] all = [.. user.Roles.SelectMany(role => Roles.GetValueOrDefault(role)?.Permissions ?? [])];

        // Old releases of etcd store a permission with an empty key. That key sorts last there, so the permission allows nothing.
        V3Permission[] valid = [.. all.Where(static granted => !granted.Keys.Key.IsEmpty)];
        return Of(valid) with { WithEmptyKeys = valid.Length < all.Length ? Of(all) : null };

        UserPermissions Of(V3Permission[] some) =>
            new(user.IsRoot, Allowing(some, V3PermissionType.Read), Allowing(some, V3PermissionType.Write));

        static KeyIntervals Allowing(V3Permission[] some, V3PermissionType type) =>
            new(some.Where(granted => granted.Type == type || granted.Type == V3PermissionType.ReadWrite).Select(granted => granted.Keys));
    }

    private static long SizeOf(V3User? user) => user is null
        ? 0
        : RecordOverheadBytes + user.Name.Length + user.PasswordHash.Length + user.Roles.Sum(role => ElementOverheadBytes + role.Length);

    private static long SizeOf(V3Role? role) => role is null
        ? 0
        : RecordOverheadBytes + role.Name.Length
            + role.Permissions.Sum(granted => ElementOverheadBytes + granted.Keys.Key.Length + granted.Keys.End.Length);

    internal sealed record UserPermissions(bool IsRoot, KeyIntervals Readable, KeyIntervals Writable)
    {
        /// <summary>The permissions under <see cref="Commands.ApplyRules.HonorsEmptyKeys"/>; null if they are the same.</summary>
        public UserPermissions? WithEmptyKeys { get; init; }
    }
}
