using System.Text.Json;
using Netcd.Client.Auth;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.V2.Users;

/// <summary>The <c>user</c> commands, which manage users, their passwords and their roles.</summary>
internal static class V2UserCommands
{
    private static readonly CommandFlag Roles = new(FlagKind.List, "roles", "List of roles to grant or revoke");

    public static CommandFlag NewPassword { get; } = new(FlagKind.Text, "new-password-file", "read the new password from this `file`");

    public static Command Group { get; } = new("user", "user add, grant and revoke subcommands")
    {
        Subcommands =
        [
            new("add", "add a new user for the etcd cluster") { Arguments = "<user>", ExtraFlags = [NewPassword], Run = AddAsync },
            new("get", "get details for a user") { Arguments = "<user>", Run = GetAsync },
            new("list", "list all current users") { Arguments = "<user>", Run = ListAsync },
            new("remove", "remove a user for the etcd cluster") { Arguments = "<user>", Run = RemoveAsync },
            new("grant", "grant roles to an etcd user")
            {
                Arguments = "<user>",
                Flags = [Roles],
                Run = call => ChangeRolesAsync(call, isGrant: true),
            },
            new("revoke", "revoke roles for an etcd user")
            {
                Arguments = "<user>",
                Flags = [Roles],
                Run = call => ChangeRolesAsync(call, isGrant: false),
            },
            new("passwd", "change password for a user") { Arguments = "<user>", ExtraFlags = [NewPassword], Run = ChangePasswordAsync },
        ],
    };

    private static string NewPasswordFile(Invocation call) => call.Flags.Text(NewPassword.Name);

    private static string UserOf(Invocation call)
    {
        V2AdminCommandRunner.CheckArguments(call, count: 1, "Please provide a username");
        return call.Arguments[0];
    }

    private static Task<int> ListAsync(Invocation call)
    {
        V2AdminCommandRunner.CheckArguments(call, count: 0, "No arguments accepted");
        return V2AdminCommandRunner.RunAsync(call, async (client, token) =>
        {
            var users = await client.Auth.ListUsersAsync(token);
            if (call.WantsJson)
            {
                JsonLine.Print(call.Console.Output, json => json.WriteObjects("users", users, user => Write(json, user)));
                return;
            }

            foreach (var user in users)
            {
                call.Console.Output.WriteLine(user.Name);
            }
        });
    }

    private static Task<int> AddAsync(Invocation call)
    {
        var given = UserOf(call);
        return V2AdminCommandRunner.RunAsync(call, async cluster =>
        {
            var (name, password) = cluster.WaitForUser(
                () => Credentials.Of(call, given, NewPasswordFile(call), variable: "", "New password: "));
            await cluster.Client.Auth.CreateUserAsync(name, password, roles: [], cluster.TimeoutToken);
            V2AdminCommandRunner.Confirm(call, $"User {name} created");
        });
    }

    private static Task<int> GetAsync(Invocation call)
    {
        var name = UserOf(call);
        return V2AdminCommandRunner.RunAsync(call, async (client, token) =>
        {
            var user = await client.Auth.GetUserAsync(name, token);
            if (call.WantsJson)
            {
                JsonLine.Print(call.Console.Output, json => Write(json, user));
                return;
            }

            // etcdctl prints one space per role before the names, and scripts strip them.
            call.Console.Output.WriteLine($"User: {user.Name}\nRoles: {new string(' ', user.Roles.Count)}{string.Join(' ', user.Roles)}");
        });
    }

    private static void Write(Utf8JsonWriter json, User user)
    {
        json.WriteString("user", user.Name);
        json.WriteTexts("roles", user.Roles);
    }

    private static Task<int> RemoveAsync(Invocation call)
    {
        var name = UserOf(call);
        return V2AdminCommandRunner.RunAsync(call, async (client, token) =>
        {
            await client.Auth.DeleteUserAsync(name, token);
            V2AdminCommandRunner.Confirm(call, $"User {name} removed");
        });
    }

    private static Task<int> ChangeRolesAsync(Invocation call, bool isGrant)
    {
        var roles = call.Flags.List("roles");
        if (roles.Count == 0)
        {
            throw new CommandException(ExitCode.BadArguments, "No roles specified; please use `--roles`");
        }

        var name = UserOf(call);
        return V2AdminCommandRunner.RunAsync(call, async (client, token) =>
        {
            await client.Auth.ChangeUserRolesAsync(name, isGrant ? roles : [], isGrant ? [] : roles, token);
            V2AdminCommandRunner.Confirm(call, $"User {name} updated");
        });
    }

    private static Task<int> ChangePasswordAsync(Invocation call)
    {
        var name = UserOf(call);
        return V2AdminCommandRunner.RunAsync(call, async cluster =>
        {
            var password = cluster.WaitForUser(() => Credentials.PasswordFrom(call, NewPasswordFile(call), variable: "", "New password: "));
            await cluster.Client.Auth.ChangePasswordAsync(name, password, cluster.TimeoutToken);
            V2AdminCommandRunner.Confirm(call, "Password updated");
        });
    }
}
