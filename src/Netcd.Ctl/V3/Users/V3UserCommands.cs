using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.V2.Users;

namespace Netcd.Ctl.V3.Users;

/// <summary>The v3 <c>user</c> commands.</summary>
internal static class V3UserCommands
{
    public static Command Group { get; } = new("user", "User related commands")
    {
        Arguments = "<subcommand>",
        Subcommands =
        [
            new("add", "Adds a new user")
            {
                Arguments = "<user name or user:password> [options]",
                Flags =
                [
                    new(FlagKind.Switch, "interactive", "Read password from stdin instead of interactive terminal", "true"),
                    new(FlagKind.Text, "new-user-password", "Supply password from the command line flag"),
                    new(FlagKind.Switch, "no-password", "Create a user without password (CN based auth only)"),
                ],
                ExtraFlags = [V2UserCommands.NewPassword],
                Run = AddAsync,
            },
            new("delete", "Deletes a user") { Arguments = "<user name>", Run = DeleteAsync },
            new("get", "Gets detailed information of a user")
            {
                Arguments = "<user name> [options]",
                Flags = [new(FlagKind.Switch, "detail", "Show permissions of roles granted to the user")],
                Run = GetAsync,
            },
            new("list", "Lists all users") { Run = ListAsync },
            new("passwd", "Changes password of user")
            {
                Arguments = "<user name> [options]",
                Flags = [new(FlagKind.Switch, "interactive", "If true, read password from stdin instead of interactive terminal", "true")],
                ExtraFlags = [V2UserCommands.NewPassword],
                Run = ChangePasswordAsync,
            },
            new("grant-role", "Grants a role to a user") { Arguments = "<user name> <role name>", Run = GrantAsync },
            new("revoke-role", "Revokes a role from a user") { Arguments = "<user name> <role name>", Run = RevokeAsync },
        ],
    };

    private static Task<int> AddAsync(Invocation call)
    {
        var (name, password) = (NameOf(call, "add"), call.Flags.Text("new-user-password"));
        var options = new UserAddOptions { NoPassword = call.Flags.Switch("no-password") };
        if (options.NoPassword)
        {
            password = "";
        }
        else if (password.Length == 0 && name.Split(':', count: 2) is [var before, var after])
        {
            V3Exit.Require(before.Length > 0, "empty user name is not allowed");
            (name, password) = (before, after);
        }
        else if (password.Length == 0)
        {
            password = ReadPassword(call, name);
        }

        var request =
            new AuthUserAddRequest { Name = name, Password = Credentials.RequireUtf8(password, "The password"), Options = options };
        return V3Session.RunAsync(
            call,
            waitsForever: true,
            client => client.Auth.UserAddAsync(request),
            response => V3Report.Confirm($"User {name} created", response, response.Header));
    }

    private static Task<int> DeleteAsync(Invocation call)
    {
        var name = NameOf(call, "delete");
        return V3Session.RunAsync(
            call,
            waitsForever: true,
            client => client.Auth.UserDeleteAsync(new() { Name = name }),
            response => V3Report.Confirm($"User {name} deleted", response, response.Header));
    }

    private static async Task<int> GetAsync(Invocation call)
    {
        var name = NameOf(call, "get");
        using var session = new V3Session(call, waitsForever: true);
        var client = await session.ConnectAsync();
        await session.RequireMemberAsync(client);
        var user = await client.Auth.UserGetAsync(new() { Name = name });
        if (!call.Flags.Switch("detail"))
        {
            var roles = string.Concat(user.Roles.Select(role => $" {role}"));
            session.Output.Print(new V3Report(output => output.Line($"User: {name}\nRoles:{roles}"))
            {
                Json = () => V3Report.JsonWith(user.Header).List("roles", user.Roles),
                Protobuf = user,
            });
            return ExitCode.Success;
        }

        session.Output.Print($"User: {name}");
        foreach (var role in user.Roles)
        {
            session.Output.Print("");
            session.Output.Print(
                V3RoleCommands.ResultOf(role, await client.Auth.RoleGetAsync(new() { Role = role })));
        }

        return ExitCode.Success;
    }

    private static Task<int> ListAsync(Invocation call)
    {
        V3Exit.Require(call.Arguments.Count == 0, "user list command requires no arguments");
        return V3Session.RunAsync(
            call, waitsForever: true, client => client.Auth.UserListAsync(), list => new V3Report(output => output.Lines(list.Users))
            {
                Json = () => V3Report.JsonWith(list.Header).List("users", list.Users),
                Protobuf = list,
            });
    }

    private static Task<int> ChangePasswordAsync(Invocation call)
    {
        var name = NameOf(call, "passwd");
        var password = Credentials.RequireUtf8(ReadPassword(call, name), "The password");
        return V3Session.RunAsync(
            call,
            waitsForever: true,
            client => client.Auth.UserChangePasswordAsync(new() { Name = name, Password = password }),
            response => V3Report.Confirm("Password updated", response, response.Header));
    }

    private static Task<int> GrantAsync(Invocation call) => call.Arguments is [var user, var role]
        ? V3Session.RunAsync(
            call,
            waitsForever: true,
            client => client.Auth.UserGrantRoleAsync(new() { User = user, Role = role }),
            response => V3Report.Confirm($"Role {role} is granted to user {user}", response, response.Header))
        : throw V3Exit.Usage("user grant command requires user name and role name as its argument");

    private static Task<int> RevokeAsync(Invocation call) => call.Arguments is [var user, var role]
        ? V3Session.RunAsync(
            call,
            waitsForever: true,
            client => client.Auth.UserRevokeRoleAsync(new() { Name = user, Role = role }),
            response => V3Report.Confirm($"Role {role} is revoked from user {user}", response, response.Header))
        : throw V3Exit.Usage("user revoke-role requires user name and role name as its argument");

    private static string NameOf(Invocation call, string command) => call.Arguments is [var name]
        ? Credentials.RequireUtf8(name, "The user name")
        : throw V3Exit.Usage($"user {command} command requires user name as its argument");

    /// <summary>Reads the file, prompts twice, or with <c>--interactive=false</c> reads the first word of the input.</summary>
    private static string ReadPassword(Invocation call, string name)
    {
        if (call.Flags.Text(V2UserCommands.NewPassword.Name) is { Length: > 0 } file)
        {
            return Credentials.PasswordFrom(call, file, variable: "", prompt: "") is { Length: > 0 } read
                ? read
                : throw V3Exit.Usage($"the password in the file {file} is empty");
        }

        if (!call.Flags.Switch("interactive"))
        {
            return call.Console.ReadInputLine().Split(default(char[]), StringSplitOptions.RemoveEmptyEntries).FirstOrDefault("");
        }

        var password = call.Console.PromptForPassword($"Password of {name}: ");
        V3Exit.Require(password.Length > 0, "empty password");
        var again = call.Console.PromptForPassword($"Type password of {name} again for confirmation: ");
        V3Exit.Require(password == again, "given passwords are different");
        return password;
    }
}
