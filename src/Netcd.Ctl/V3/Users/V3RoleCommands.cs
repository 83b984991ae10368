using Google.Protobuf;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.V3.Keys;

namespace Netcd.Ctl.V3.Users;

/// <summary>The v3 <c>role</c> commands.</summary>
internal static class V3RoleCommands
{
    /// <summary>The names of the permission types, in the order of their numbers.</summary>
    private static readonly string[] PermissionNames = ["READ", "WRITE", "READWRITE"];

    public static Command Group { get; } = new("role", "Role related commands")
    {
        Arguments = "<subcommand>",
        Subcommands =
        [
            new("add", "Adds a new role") { Arguments = "<role name>", Run = AddAsync },
            new("delete", "Deletes a role") { Arguments = "<role name>", Run = DeleteAsync },
            new("get", "Gets detailed information of a role") { Arguments = "<role name>", Run = GetAsync },
            new("list", "Lists all roles") { Run = ListAsync },
            new("grant-permission", "Grants a key to a role")
            {
                Arguments = "[options] <role name> <permission type> <key> [endkey]",
                Flags = RangeFlags("grant"),
                Run = GrantAsync,
            },
            new("revoke-permission", "Revokes a key from a role")
            {
                Arguments = "<role name> <key> [endkey]",
                Flags = RangeFlags("revoke"),
                Run = RevokeAsync,
            },
        ],
    };

    public static V3Report ResultOf(string name, AuthRoleGetResponse role) => new(output => output.Lines(
    [
        $"Role {name}",
        "KV Read:", .. LinesOf(name, role, except: Permission.Types.Type.Write, output),
        "KV Write:", .. LinesOf(name, role, except: Permission.Types.Type.Read, output),
    ]))
    {
        Fields = output =>
        {
            output.Header(role.Header);
            foreach (var permission in role.Perm)
            {
                output.Field("PermType", $" {PermissionNames.ElementAtOrDefault((int)permission.PermType) ?? $"{permission.PermType}"}");
                output.Field("Key", permission.Key);
                output.Field("RangeEnd", permission.RangeEnd);
            }
        },
        Json = () => V3Report.JsonWith(role.Header).List("perm", role.Perm.Select(permission => new GoJsonObject()
            .Number("permType", (int)permission.PermType).Bytes("key", permission.Key).Bytes("range_end", permission.RangeEnd))),
        Protobuf = role,
    };

    private static CommandFlag[] RangeFlags(string verb) =>
    [
        new(FlagKind.Switch, "prefix", $"{verb} a prefix permission"),
        new(FlagKind.Switch, "from-key", $"{verb} a permission of keys that are greater than or equal to the given key using byte compare"),
    ];

    private static Task<int> AddAsync(Invocation call)
    {
        var name = NameOf(call, "add");
        return V3Session.RunAsync(
            call,
            waitsForever: true,
            client => client.Auth.RoleAddAsync(new() { Name = name }),
            response => V3Report.Confirm($"Role {name} created", response, response.Header));
    }

    private static Task<int> DeleteAsync(Invocation call)
    {
        var name = NameOf(call, "delete");
        return V3Session.RunAsync(
            call,
            waitsForever: true,
            client => client.Auth.RoleDeleteAsync(new() { Role = name }),
            response => V3Report.Confirm($"Role {name} deleted", response, response.Header));
    }

    private static Task<int> GetAsync(Invocation call)
    {
        var name = NameOf(call, "get");
        return V3Session.RunAsync(
            call, waitsForever: true, client => client.Auth.RoleGetAsync(new() { Role = name }), role => ResultOf(name, role));
    }

    private static Task<int> ListAsync(Invocation call)
    {
        V3Exit.Require(call.Arguments.Count == 0, "role list command requires no arguments");
        return V3Session.RunAsync(
            call, waitsForever: true, client => client.Auth.RoleListAsync(), list => new V3Report(output => output.Lines(list.Roles))
            {
                Fields = output =>
                {
                    output.Header(list.Header);
                    output.Line($"\"Roles\" :{string.Concat(list.Roles.Select(role => $" {GoStrings.Quote(role)}"))}");
                },
                Json = () => V3Report.JsonWith(list.Header).List("roles", list.Roles),
                Protobuf = list,
            });
    }

    private static Task<int> GrantAsync(Invocation call)
    {
        V3Exit.Require(
            call.Arguments.Count >= 3, "role grant command requires role name, permission type, and key [endkey] as its argument");
        var type = Array.IndexOf(PermissionNames, call.Arguments[1].ToUpperInvariant());
        V3Exit.Require(type >= 0, $"invalid permission type: {call.Arguments[1]}");
        var (name, range) = (call.Arguments[0], RangeOf(call, keyIndex: 2));
        var permission = new Permission { PermType = (Permission.Types.Type)type, Key = range.Key, RangeEnd = range.End };
        return V3Session.RunAsync(
            call,
            waitsForever: true,
            client => client.Auth.RoleGrantPermissionAsync(new() { Name = name, Perm = permission }),
            response => V3Report.Confirm($"Role {name} updated", response, response.Header));
    }

    private static Task<int> RevokeAsync(Invocation call)
    {
        V3Exit.Require(call.Arguments.Count >= 2, "role revoke-permission command requires role name and key [endkey] as its argument");
        var (name, key, range) = (call.Arguments[0], call.Arguments[1], RangeOf(call, keyIndex: 1));
        var subject = range.End.IsEmpty ? $"key {key}" : $"range {Interval(key, range.End)}";
        return V3Session.RunAsync(
            call,
            waitsForever: true,
            client => client.Auth.RoleRevokePermissionAsync(new() { Role = name, Key = range.Key, RangeEnd = range.End }),
            response => V3Report.Confirm($"Permission of {subject} is revoked from role {name}", response, response.Header));
    }

    private static V3KeyRange RangeOf(Invocation call, int keyIndex)
    {
        var (isPrefix, isFromKey) = (call.Flags.Switch("prefix"), call.Flags.Switch("from-key"));
        var key = V3KeyCommands.BytesOf(call.Arguments[keyIndex]);
        if (!key.IsEmpty && call.Arguments.Count > keyIndex + 1)
        {
            V3Exit.Require(!isPrefix && !isFromKey, $"unexpected endkey argument with --{(isPrefix ? "prefix" : "from-key")} flag");
            return new V3KeyRange(key, V3KeyCommands.BytesOf(call.Arguments[keyIndex + 1]));
        }

        V3Exit.Require(!isPrefix || !isFromKey, "--from-key and --prefix flags are mutually exclusive");
        return isPrefix ? V3KeyRange.Prefix(key) : isFromKey ? V3KeyRange.From(key) : V3KeyRange.From(key) with { End = ByteString.Empty };
    }

    private static IEnumerable<string> LinesOf(string name, AuthRoleGetResponse role, Permission.Types.Type except, V3Output output) =>
        output.IsAtLeast36 && name == "root" && role.Perm.Count == 0
            ? ["\t[, <open ended>"]
            : role.Perm.Where(permission => permission.PermType != except).Select(permission => LineOf(permission, output));

    private static string LineOf(Permission permission, V3Output output)
    {
        var key = ArgumentBytes.Decode(permission.Key.Span);
        var isPrefix = V3KeyRange.Prefix(permission.Key).End == permission.RangeEnd && (key.Length > 0 || !output.IsAtLeast36);
        var prefix = isPrefix ? $" (prefix {key})" : "";
        return permission.RangeEnd.IsEmpty ? $"\t{key}" : $"\t{Interval(key, permission.RangeEnd)}{prefix}";
    }

    private static string Interval(string key, ByteString end) =>
        end.Span is [0] ? $"[{key}, <open ended>" : $"[{key}, {ArgumentBytes.Decode(end.Span)})";

    private static string NameOf(Invocation call, string command) => call.Arguments is [var name]
        ? Credentials.RequireUtf8(name, "The role name")
        : throw V3Exit.Usage($"role {command} command requires role name as its argument");
}
