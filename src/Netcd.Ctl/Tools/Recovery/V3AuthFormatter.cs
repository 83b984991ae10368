using Netcd.GoText;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Wire;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Describes v3 users and roles, and the log entries about them. Omits passwords, their hashes and tokens.</summary>
internal static class V3AuthFormatter
{
    public static string Format(V3AuthChange change) => change.Kind switch
    {
        EntryKind.AuthEnable or EntryKind.AuthDisable => $"{change.Kind}",
        EntryKind.UserGrantRole or EntryKind.UserRevokeRole => $"{change.Kind} {Quote(change.User)} role={Quote(change.Role)}",
        EntryKind.RoleAdd or EntryKind.RoleDelete => $"{change.Kind} {Quote(change.Role)}",
        EntryKind.RoleGrantPermission =>
            $"{change.Kind} {Quote(change.Role)} {(change.Permission is { } granted ? Format(granted) : "nothing")}",
        EntryKind.RoleRevokePermission =>
            $"{change.Kind} {Quote(change.Role)} {V3RequestFormatter.Format(change.Permission.GetValueOrDefault().Keys)}",
        _ => $"{change.Kind} {Quote(change.User)}{(change.NoPassword ? " without a password" : "")}",
    };

    /// <summary>Describes a login, or a read of users or roles, which only an etcd proposes.</summary>
    public static string Format(EntryEnvelope entry, V3Command.Login? login) =>
        login?.Token is { } token ? token.User.Length > 0 ? $"Authenticate {Quote(token.User)}" : "Authenticate renews a token"
        : entry.Kind is EntryKind.Authenticate or EntryKind.UserGet or EntryKind.RoleGet ? $"{entry.Kind} {ReadName(entry.Body.Span)}"
        : $"{entry.Kind}";

    /// <summary>Describes the state, with one line for each user and role.</summary>
    public static IEnumerable<string> Format(V3AuthState auth, int tokenCount) =>
    [
        $"v3 authentication is {(auth.IsEnabled ? "on" : "off")}, auth revision={auth.Revision} tokens={tokenCount}",
        .. auth.Users.Values.Select(static user =>
            $"user {Quote(user.Name)}{(user.NoPassword ? " without a password" : "")} "
            + $"roles=({string.Join(", ", user.Roles.Select(Quote))})"),
        .. auth.Roles.Values.Select(static role => $"role {Quote(role.Name)} ({string.Join(", ", role.Permissions.Select(Format))})"),
    ];

    private static string Format(V3Permission permission) =>
        $"{permission.Type.ToString().ToUpperInvariant()} {V3RequestFormatter.Format(permission.Keys)}";

    private static string ReadName(ReadOnlySpan<byte> body)
    {
        var reader = new ProtoReader(body);
        while (reader.Next())
        {
            if (reader.Field == 1)
            {
                return GoQuote.Quote(reader.Bytes());
            }

            reader.Skip();
        }

        return Quote("");
    }

    private static string Quote(string name) => GoQuote.Quote(AuthName.Encode(name));
}
