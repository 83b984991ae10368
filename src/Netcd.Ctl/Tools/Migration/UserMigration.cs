using System.Security.Cryptography;
using System.Text;
using Netcd.Client;
using Netcd.Client.Auth;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Migration;

/// <summary>Carries v2 users and roles over to v3. It only adds, so it can be repeated, also for another directory.</summary>
/// <param name="v2">The source cluster, as root.</param>
/// <param name="v3">The target cluster, as root.</param>
/// <param name="plan">The keys that permissions are limited to.</param>
/// <param name="report">Receives what is done, and what cannot be.</param>
/// <param name="isDryRun">Whether to report only.</param>
internal sealed class UserMigration(NetcdClient v2, NetcdV3Client v3, MigrationPlan plan, MigrationReport report, bool isDryRun)
{
    private const string Root = "root";
    private const string Guest = "guest";

    private readonly Dictionary<string, IList<Permission>> _v3Roles = new(StringComparer.Ordinal);
    private readonly Dictionary<string, IList<string>> _v3Users = new(StringComparer.Ordinal);

    /// <param name="stored">The source of password hashes; null if there is none.</param>
    /// <param name="target">The options that reach the target over HTTP.</param>
    /// <param name="v2Members">The member IDs of the source.</param>
    /// <param name="mayMerge">Whether a v3 user or role is the same as the v2 one of its name.</param>
    /// <exception cref="CommandException">A name is taken in v3. Nothing was changed.</exception>
    public async Task RunAsync(StoredV2Data? stored, NetcdClientOptions target, IReadOnlyList<string> v2Members, bool mayMerge)
    {
        var users = await v2.Auth.ListUsersAsync();
        Role[] roles = [.. (await v2.Auth.ListRolesAsync()).Where(role => role.Name != Root || users.Count > 0)];
        var carried = await MigratedNames.ReadAsync(v3, v2Members);
        await ReadTargetAsync();

        var hasOwnRoot = _v3Users.Any(user => user.Value.Contains(Root) && !carried.Users.Contains(user.Key));
        var newPermissions = roles.ToDictionary(role => role.Name, FindNewPermissions);
        var newRoles = users.ToDictionary(user => user.Name, user => FindNewRoles(user, newPermissions.Keys, hasOwnRoot, carried));

        // A merge gives each side the rights of the other, so names that would change must be free, or ours from an earlier run.
        string[] changedRoles =
        [
            .. newPermissions.Where(role => role.Value.Length > 0 || !_v3Roles.ContainsKey(role.Key)).Select(role => role.Key)
                .Union(newRoles.Values.SelectMany(names => names)).Where(name => name != Root),
        ];
        string[] changedUsers =
            [.. newRoles.Where(user => user.Value.Length > 0 || !_v3Users.ContainsKey(user.Key)).Select(user => user.Key)];
        CheckTakenNames(
            [
                .. changedRoles.Where(_v3Roles.ContainsKey).Except(carried.Roles).Select(name => $"the role {name}"),
                .. changedUsers.Where(_v3Users.ContainsKey).Except(carried.Users).Select(name => $"the user {name}"),
            ],
            mayMerge);

        if (!isDryRun && changedRoles.Length + changedUsers.Length > 0)
        {
            // First, so that an interrupted run can be repeated. A merged root stays v3's own.
            carried.Roles.UnionWith(changedRoles);
            carried.Users.UnionWith(changedUsers.Where(name => _v3Users.GetValueOrDefault(name)?.Contains(Root) != true));
            await carried.WriteAsync(v3);
        }

        foreach (var (role, permissions) in isDryRun ? [] : newPermissions)
        {
            await CarryRoleAsync(role, permissions);
        }

        using var hashTarget = stored is null ? null : await OpenHashTargetAsync(target);
        foreach (var (user, names) in newRoles)
        {
            await AddUserAsync(user, stored, hashTarget);
            foreach (var role in isDryRun ? [] : names)
            {
                await v3.Auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = user, Role = role });
            }
        }

        report.Say(
            $"{Pluralizer.Of(users.Count, "user", "users")} and their roles {(isDryRun ? "would be" : "are")} in v3. "
            + "If v3 authentication is off, turn it on: ETCDCTL_API=3 netcdctl auth enable");
    }

    /// <summary>Connects to a member that stores a given hash. etcd 3.4 would set an empty password instead.</summary>
    /// <returns>Null if the cluster may have such a member.</returns>
    private static async Task<NetcdV3Client?> OpenHashTargetAsync(NetcdClientOptions target)
    {
        foreach (var member in target.Endpoints.Select(url => target with { Endpoints = [url] }))
        {
            try
            {
                using var client = new NetcdClient(member);
                var version = await client.Statistics.GetVersionAsync();
                if ((Version.TryParse(version.Cluster, out var cluster) && cluster >= new Version(3, 5))
                    || await client.Statistics.GetNetcdInfoAsync() is not null)
                {
                    return V3Clients.Open(member);
                }
            }
            catch (NetcdException)
            {
                // Try the next endpoint.
            }
        }

        return null;
    }

    private async Task ReadTargetAsync()
    {
        foreach (var name in (await v3.Auth.RoleListAsync()).Roles)
        {
            _v3Roles[name] = (await v3.Auth.RoleGetAsync(new AuthRoleGetRequest { Role = name })).Perm;
        }

        foreach (var name in (await v3.Auth.UserListAsync()).Users)
        {
            _v3Users[name] = (await v3.Auth.UserGetAsync(new AuthUserGetRequest { Name = name })).Roles;
        }
    }

    /// <summary>Returns the grants that the v3 role of this name lacks.</summary>
    private Permission[] FindNewPermissions(Role role)
    {
        if (role.Name == Guest)
        {
            report.Omit("access without a login, by the role guest", "v3 has none; give each client a user");
        }

        var wanted = new Dictionary<V3KeyRange, Permission.Types.Type>();
        IEnumerable<(string Pattern, Permission.Types.Type Type)> patterns = role.Name == Root
            ? []
            : role.Read.Select(key => (key, Permission.Types.Type.Read))
                .Concat(role.Write.Select(key => (key, Permission.Types.Type.Write)));
        foreach (var (pattern, type) in patterns)
        {
            if (PermissionMapper.Map(plan, pattern) is { } range)
            {
                wanted[range] = Union(wanted.GetValueOrDefault(range, type), type);
            }
            else
            {
                report.Omit($"the permission of role {role.Name} on {pattern}", $"it matches no key in {plan.Top}");
            }
        }

        var grants = new List<Permission>();
        foreach (var (range, type) in wanted)
        {
            // A grant replaces the role's permission on the same range.
            var old = _v3Roles.GetValueOrDefault(role.Name)
                ?.FirstOrDefault(permission => new V3KeyRange(permission.Key, permission.RangeEnd) == range)?.PermType;
            if (Union(old ?? type, type) is var merged && merged != old)
            {
                grants.Add(new Permission { Key = range.Key, RangeEnd = range.End, PermType = merged });
            }
        }

        return [.. grants];

        static Permission.Types.Type Union(Permission.Types.Type one, Permission.Types.Type other) =>
            one == other ? one : Permission.Types.Type.Readwrite;
    }

    /// <summary>Returns the roles that the v3 user of this name lacks and may get.</summary>
    private string[] FindNewRoles(User user, IEnumerable<string> v2Roles, bool hasOwnRoot, MigratedNames carried)
    {
        var (granted, grants) = (_v3Users.GetValueOrDefault(user.Name), new List<string>());
        foreach (var role in user.Roles.Except(granted ?? []))
        {
            var obstacle = !v2Roles.Contains(role) ? "v2 has no such role"
                : role != Root ? null
                : granted is not null && !carried.Users.Contains(user.Name) ? "the v3 user of that name may be another person"
                : hasOwnRoot ? $"v3 has a root of its own, who may grant it: ETCDCTL_API=3 netcdctl user grant-role {user.Name} root"
                : null;
            if (obstacle is null)
            {
                grants.Add(role);
            }
            else
            {
                report.Omit($"the role {role} of user {user.Name}", obstacle);
            }
        }

        return [.. grants];
    }

    private void CheckTakenNames(string[] taken, bool mayMerge)
    {
        if (taken.Length == 0)
        {
            return;
        }

        const string Advice = "Rename them on one side. If they are the same on both, add --merge-users.";
        var names = SingleLine.Escape(string.Join(", ", taken));
        var problem = $"v3 has its own of these names, and a merge would give each side the rights of the other: {names}.";
        report.Say(
            mayMerge ? $"Merging with those of v3: {names}."
            : isDryRun ? $"{problem}\n{Advice}"
            : throw new CommandException(ExitCode.ServerError, $"{problem} Nothing was changed.\n{Advice}"));
    }

    private async Task CarryRoleAsync(string name, Permission[] permissions)
    {
        if (!_v3Roles.ContainsKey(name))
        {
            await v3.Auth.RoleAddAsync(new AuthRoleAddRequest { Name = name });
        }

        foreach (var permission in permissions)
        {
            await v3.Auth.RoleGrantPermissionAsync(new AuthRoleGrantPermissionRequest { Name = name, Perm = permission });
        }
    }

    private async Task AddUserAsync(string name, StoredV2Data? stored, NetcdV3Client? hashTarget)
    {
        if (_v3Users.ContainsKey(name))
        {
            report.Omit($"the password of user {name}", "v3 has that user already, with its own password");
            return;
        }

        var hash = stored?.FindPasswordHash(name);
        if (hash is null || hashTarget is null)
        {
            var reason = stored is null ? "the v2 API hides it, and --data-dir was not given"
                : hash is null ? "--data-dir does not have it"
                : "etcd 3.4 cannot take a hash";
            report.Omit($"the password of user {name}", $"{reason}. Set one: ETCDCTL_API=3 netcdctl user passwd {name}");
        }

        if (isDryRun)
        {
            return;
        }

        // A user without a password could never get one, so it starts with one that is known to no one.
        await v3.Auth.UserAddAsync(new AuthUserAddRequest { Name = name, Password = RandomNumberGenerator.GetHexString(stringLength: 64) });
        if (hash is not null && hashTarget is not null)
        {
            await hashTarget.Auth.UserChangePasswordAsync(
                new AuthUserChangePasswordRequest { Name = name, HashedPassword = Convert.ToBase64String(Encoding.ASCII.GetBytes(hash)) });
        }
    }
}
