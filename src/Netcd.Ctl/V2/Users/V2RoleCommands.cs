using System.Text;
using System.Text.Json;
using Netcd.Client;
using Netcd.Client.Auth;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.GoText;

namespace Netcd.Ctl.V2.Users;

/// <summary>The <c>role</c> commands, which manage roles and their key permissions.</summary>
internal static class V2RoleCommands
{
    public static Command Group { get; } = new("role", "role add, grant and revoke subcommands")
    {
        Subcommands =
        [
            new("add", "add a new role for the etcd cluster") { Arguments = "<role> ", Run = AddAsync },
            new("get", "get details for a role") { Arguments = "<role>", Run = GetAsync },
            new("list", "list all roles") { Arguments = " ", Run = ListAsync },
            new("remove", "remove a role from the etcd cluster") { Arguments = "<role>", Run = RemoveAsync },
            new("grant", "grant path matches to an etcd role")
            {
                Arguments = "<role>",
                Flags =
                [
                    new(FlagKind.Text, "path", "Path granted for the role to access"),
                    new(FlagKind.Switch, "read", "Grant read-only access"),
                    new(FlagKind.Switch, "write", "Grant write-only access"),
                    new(FlagKind.Switch, "readwrite, rw", "Grant read-write access"),
                ],
                Run = call => ChangeAsync(call, isGrant: true),
            },
            new("revoke", "revoke path matches for an etcd role")
            {
                Arguments = "<role>",
                Flags =
                [
                    new(FlagKind.Text, "path", "Path revoked for the role to access"),
                    new(FlagKind.Switch, "read", "Revoke read access"),
                    new(FlagKind.Switch, "write", "Revoke write access"),
                    new(FlagKind.Switch, "readwrite, rw", "Revoke read-write access"),
                ],
                Run = call => ChangeAsync(call, isGrant: false),
            },
        ],
    };

    private static string RoleOf(Invocation call)
    {
        V2AdminCommandRunner.CheckArguments(call, count: 1, "Please provide a role name");
        return call.Arguments[0];
    }

    private static Task<int> ListAsync(Invocation call)
    {
        V2AdminCommandRunner.CheckArguments(call, count: 0, "No arguments accepted");
        return V2AdminCommandRunner.RunAsync(call, async (client, token) =>
        {
            var roles = await client.Auth.ListRolesAsync(token);
            if (call.WantsJson)
            {
                JsonLine.Print(call.Console.Output, json => json.WriteObjects("roles", roles, role => Write(json, role)));
                return;
            }

            foreach (var role in roles)
            {
                call.Console.Output.WriteLine(role.Name);
            }
        });
    }

    private static Task<int> AddAsync(Invocation call)
    {
        var name = RoleOf(call);
        return V2AdminCommandRunner.RunAsync(call, async (client, token) =>
        {
            if (await FindAsync(client, name, token) is not null)
            {
                throw new CommandException(ExitCode.BadArguments, $"Role {name} already exists");
            }

            await client.Auth.CreateRoleAsync(new Role(name, Read: [], Write: []), token);
            V2AdminCommandRunner.Confirm(call, $"Role {name} created");
        });
    }

    private static async Task<Role?> FindAsync(NetcdClient client, string name, CancellationToken cancellationToken)
    {
        try
        {
            return await client.Auth.GetRoleAsync(name, cancellationToken);
        }
        catch (NetcdException)
        {
            return null; // Any real problem recurs when the role is created.
        }
    }

    private static Task<int> GetAsync(Invocation call)
    {
        var name = RoleOf(call);
        return V2AdminCommandRunner.RunAsync(call, async (client, token) =>
        {
            var role = await client.Auth.GetRoleAsync(name, token);
            if (call.WantsJson)
            {
                JsonLine.Print(call.Console.Output, json => Write(json, role));
                return;
            }

            var page = new StringBuilder($"Role: {role.Name}\nKV Read:\n");
            page.AppendJoin("", role.Read.Select(path => $"\t{path}\n"));
            page.Append("KV Write:\n").AppendJoin("", role.Write.Select(path => $"\t{path}\n"));
            call.Console.Output.Write(page);
        });
    }

    private static void Write(Utf8JsonWriter json, Role role)
    {
        json.WriteString("role", role.Name);
        json.WriteTexts("read", role.Read);
        json.WriteTexts("write", role.Write);
    }

    private static Task<int> RemoveAsync(Invocation call)
    {
        var name = RoleOf(call);
        return V2AdminCommandRunner.RunAsync(call, async (client, token) =>
        {
            await client.Auth.DeleteRoleAsync(name, token);
            V2AdminCommandRunner.Confirm(call, $"Role {name} removed");
        });
    }

    private static Task<int> ChangeAsync(Invocation call, bool isGrant)
    {
        var path = PathOf(call);
        var (read, write, both) = (call.Flags.Switch("read"), call.Flags.Switch("write"), call.Flags.Switch("readwrite"));
        if ((read ? 1 : 0) + (write ? 1 : 0) + (both ? 1 : 0) != 1)
        {
            throw new CommandException(ExitCode.BadArguments, "Please specify exactly one of --read, --write or --readwrite");
        }

        var name = RoleOf(call);
        var none = new Role(name, Read: [], Write: []);
        var change = new Role(name, read || both ? [path] : [], write || both ? [path] : []);
        return V2AdminCommandRunner.RunAsync(call, async (client, token) =>
        {
            var before = await client.Auth.GetRoleAsync(name, token);
            await client.Auth.ChangeRoleAsync(name, isGrant ? change : none, isGrant ? none : change, token);
            var after = await client.Auth.GetRoleAsync(name, token);
            var isSame = before.Read.SequenceEqual(after.Read) && before.Write.SequenceEqual(after.Write);

            // etcdctl prints no newline between the two messages.
            V2AdminCommandRunner.Confirm(
                call, (isSame ? $"Role unchanged; already {(isGrant ? "granted" : "revoked")}" : "") + $"Role {name} updated");
        });
    }

    private static string PathOf(Invocation call)
    {
        var path = call.Flags.Text("path");
        if (path.Length == 0)
        {
            throw new CommandException(ExitCode.BadArguments, "No path specified; please use `--path`");
        }

        var clean = Encoding.UTF8.GetString(GoPath.Clean(Encoding.UTF8.GetBytes(path.StartsWith('/') ? path : $"/{path}")));
        return clean == path
            ? path
            : throw new CommandException(ExitCode.BadArguments, $"Not canonical path; please use `--path={clean}`");
    }
}
