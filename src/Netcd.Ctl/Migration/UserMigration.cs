using System.Security.Cryptography;
using System.Text;
using Netcd.Client;
using Netcd.Client.Auth;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Migration;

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

    /// <param name="stored">The source of password hashes; null if there is none.</param>
    /// <param name="target">The options that reach the target over HTTP.</param>
    public async Task RunAsync(StoredV2Data? stored, NetcdClientOptions target)
    {
        var (roles, users) =
            (await v2.Auth.ListRolesAsync().ConfigureAwait(false), await v2.Auth.ListUsersAsync().ConfigureAwait(false));
        var oldRoles = (await v3.Auth.RoleListAsync().ConfigureAwait(false)).Roles;
        var oldUsers = (await v3.Auth.UserListAsync().ConfigureAwait(false)).Users;
        foreach (var role in roles.Where(role => role.Name != Root || users.Count > 0))
        {
            await CarryRoleAsync(role, exists: oldRoles.Contains(role.Name)).ConfigureAwait(false);
        }

        using var hashTarget = stored is null ? null : await OpenHashTargetAsync(target).ConfigureAwait(false);
        foreach (var user in users)
        {
            var exists = oldUsers.Contains(user.Name);
            if (exists)
            {
                report.Omit($"the password of user {user.Name}", "v3 has that user already, with its own password");
            }
            else
            {
                await AddUserAsync(user.Name, stored, hashTarget).ConfigureAwait(false);
            }

            await GrantRolesAsync(user, exists, [.. roles.Select(role => role.Name)]).ConfigureAwait(false);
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
                var version = await client.Statistics.GetVersionAsync().ConfigureAwait(false);
                if ((Version.TryParse(version.Cluster, out var cluster) && cluster >= new Version(3, 5))
                    || await client.Statistics.GetNetcdInfoAsync().ConfigureAwait(false) is not null)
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

    private async Task CarryRoleAsync(Role role, bool exists)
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

        if (isDryRun)
        {
            return;
        }

        if (!exists)
        {
            await v3.Auth.RoleAddAsync(new AuthRoleAddRequest { Name = role.Name }).ConfigureAwait(false);
        }

        var granted = (await v3.Auth.RoleGetAsync(new AuthRoleGetRequest { Role = role.Name }).ConfigureAwait(false)).Perm;
        foreach (var (range, type) in wanted)
        {
            // A grant replaces the role's permission on the same range.
            var old = granted.FirstOrDefault(permission => new V3KeyRange(permission.Key, permission.RangeEnd) == range)?.PermType;
            var permission = new Permission { Key = range.Key, RangeEnd = range.End, PermType = Union(old ?? type, type) };
            if (permission.PermType != old)
            {
                await v3.Auth.RoleGrantPermissionAsync(new AuthRoleGrantPermissionRequest { Name = role.Name, Perm = permission })
                    .ConfigureAwait(false);
            }
        }

        static Permission.Types.Type Union(Permission.Types.Type one, Permission.Types.Type other) =>
            one == other ? one : Permission.Types.Type.Readwrite;
    }

    private async Task AddUserAsync(string name, StoredV2Data? stored, NetcdV3Client? hashTarget)
    {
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
        await v3.Auth.UserAddAsync(new AuthUserAddRequest { Name = name, Password = RandomNumberGenerator.GetHexString(stringLength: 64) })
            .ConfigureAwait(false);
        if (hash is not null && hashTarget is not null)
        {
            await hashTarget.Auth.UserChangePasswordAsync(
                new AuthUserChangePasswordRequest { Name = name, HashedPassword = Convert.ToBase64String(Encoding.ASCII.GetBytes(hash)) })
                .ConfigureAwait(false);
        }
    }

    private async Task GrantRolesAsync(User user, bool existed, HashSet<string> v2Roles)
    {
        IEnumerable<string> granted = existed
            ? (await v3.Auth.UserGetAsync(new AuthUserGetRequest { Name = user.Name }).ConfigureAwait(false)).Roles
            : [];
        foreach (var role in user.Roles.Except(granted))
        {
            if (!v2Roles.Contains(role) || (role == Root && existed))
            {
                report.Omit(
                    $"the role {role} of user {user.Name}",
                    role == Root ? "the v3 user of that name may be another person" : "v2 has no such role");
            }
            else if (!isDryRun)
            {
                await v3.Auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = user.Name, Role = role }).ConfigureAwait(false);
            }
        }
    }
}
