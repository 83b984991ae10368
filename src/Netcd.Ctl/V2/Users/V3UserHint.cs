using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;

namespace Netcd.Ctl.V2.Users;

/// <summary>Runs v2's <c>user</c>, <c>role</c> and <c>auth</c> commands, and says first if v3 has users.</summary>
internal static class V3UserHint
{
    public static Task<int> RunAsync(Invocation call, Func<NetcdClient, CancellationToken, Task> run) =>
        RunAsync(call, cluster => run(cluster.Client, cluster.TimeoutToken));

    public static Task<int> RunAsync(Invocation call, Func<V2Session, Task> run) => V2AdminCommandRunner.RunAsync(call, async cluster =>
    {
        if (!call.IsV2Requested && await FindAsync(call, cluster) is { } found)
        {
            call.Console.Errors.WriteLine(call.Notice is not null
                ? $"Note: This command does not see that v3 has {found}. A v2 user cannot log in to v3."
                : $"Note: This command uses the v2 API, but v3 has {found}. A v2 user cannot log in to v3. Set ETCDCTL_API=3 for v3, or "
                    + "ETCDCTL_API=2 to hide this.");
            await call.Console.Errors.FlushAsync();
        }

        await run(cluster);
    });

    private static async Task<string?> FindAsync(Invocation call, V2Session cluster)
    {
        try
        {
            return await V3Probe.PeekAsync<string>(call, cluster, async (client, stop) =>
                (await client.Auth.UserListAsync(cancellationToken: stop)).Users.Count > 0 ? "users"
                : (await client.Auth.RoleListAsync(cancellationToken: stop)).Roles.Count > 0 ? "roles"
                : "") is { Length: > 0 } found ? found : null;
        }
        catch (NetcdV3Exception)
        {
            // While only v2 authentication is on, a netcd shows v3's users to v2's root alone.
            return await V2AuthToggleCommands.IsV3OpenAsync(cluster.Client, cluster.TimeoutToken) ? null : "users and requires a login";
        }
    }
}
