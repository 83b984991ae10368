using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;

namespace Netcd.Ctl.V2.Users;

/// <summary>The <c>auth</c> commands, which enable and disable authentication.</summary>
internal static class V2AuthToggleCommands
{
    public static Command Group { get; } = new("auth", "overall auth controls")
    {
        Subcommands =
        [
            new("enable", "enable auth access controls") { Arguments = " ", Run = call => SetEnabledAsync(call, enable: true) },
            new("disable", "disable auth access controls") { Arguments = " ", Run = call => SetEnabledAsync(call, enable: false) },
        ],
    };

    private static Task<int> SetEnabledAsync(Invocation call, bool enable)
    {
        V2AdminCommandRunner.CheckArguments(call, count: 0, "No arguments accepted");
        return V2AdminCommandRunner.RunAsync(call, async (client, token) =>
        {
            await (enable ? client.Auth.EnableAsync(token) : client.Auth.DisableAsync(token));
            V2AdminCommandRunner.Confirm(call, enable ? "Authentication Enabled" : "Authentication Disabled");
            if (enable && await IsV3OpenAsync(client, token))
            {
                await call.Console.Output.FlushAsync(CancellationToken.None);
                call.Console.Errors.WriteLine($"Warning: {OpenV3Warning.Problem}. {OpenV3Warning.Remedy}");
            }
        });
    }

    /// <summary>Whether a netcd says that it serves v3 without authentication.</summary>
    private static async Task<bool> IsV3OpenAsync(NetcdClient client, CancellationToken timeout)
    {
        try
        {
            return await client.Statistics.GetNetcdInfoAsync(timeout)
                is { ServesV3: true, IsV3AuthEnabled: false };
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException)
        {
            return false; // It only decides a message, so the command must not fail.
        }
    }
}
