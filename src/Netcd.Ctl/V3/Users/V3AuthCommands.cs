using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Printing;

namespace Netcd.Ctl.V3.Users;

/// <summary>The v3 <c>auth</c> commands.</summary>
internal static class V3AuthCommands
{
    public static Command Group { get; } = new("auth", "Enable or disable authentication")
    {
        Arguments = "<enable or disable>",
        Subcommands =
        [
            Define("enable", "Enables authentication", EnableAsync, _ => V3Report.Always("Authentication Enabled")),
            Define(
                "disable",
                "Disables authentication",
                client => client.Auth.DisableAsync(),
                _ => V3Report.Always("Authentication Disabled")),
            Define("status", "Returns authentication status", client => client.Auth.StatusAsync(), status => new V3Report(
                output => output.Line($"Authentication Status: {V3Output.Bool(status.Enabled)}\nAuthRevision: {status.AuthRevision}"))
            {
                Json = () => V3Report.JsonWith(status.Header).Flag("enabled", status.Enabled).Number("authRevision", status.AuthRevision),
                Protobuf = status,
            }),
        ],
    };

    private static Command Define<T>(string name, string usage, Func<NetcdV3Client, Task<T>> send, Func<T, V3Report> result) =>
        new(name, usage)
        {
            Run = call =>
            {
                V3Exit.Require(call.Arguments.Count == 0, $"auth {name} command does not accept any arguments");
                return V3Session.RunAsync(call, waitsForever: false, send, result);
            },
        };

    /// <summary>Enables authentication. Creates and grants the role root if the user root lacks it.</summary>
    private static async Task<AuthEnableResponse> EnableAsync(NetcdV3Client client)
    {
        try
        {
            return await client.Auth.EnableAsync();
        }
        catch (NetcdV3Exception failure) when (failure.Message == "etcdserver: root user does not have root role")
        {
            await client.Auth.RoleAddAsync(new AuthRoleAddRequest { Name = "root" });
            await client.Auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
            return await client.Auth.EnableAsync();
        }
    }
}
