using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;

namespace Netcd.Ctl.Users;

/// <summary><c>auth</c>: whether passwords are wanted at all.</summary>
internal static class AuthSwitchCommands
{
    public static Command Group { get; } = new("auth", "overall auth controls")
    {
        Commands =
        [
            new("enable", "enable auth access controls") { Arguments = " ", Run = call => SwitchAsync(call, enable: true) },
            new("disable", "disable auth access controls") { Arguments = " ", Run = call => SwitchAsync(call, enable: false) },
        ],
    };

    private static Task<int> SwitchAsync(Invocation call, bool enable)
    {
        AdminRequest.CheckArguments(call, count: 0, "No arguments accepted");
        return AdminRequest.RunAsync(call, async (client, patience) =>
        {
            await (enable ? client.Auth.EnableAsync(patience) : client.Auth.DisableAsync(patience)).ConfigureAwait(false);
            AdminRequest.Confirm(call, enable ? "Authentication Enabled" : "Authentication Disabled");
            if (enable && await ServesV3Async(client, patience).ConfigureAwait(false))
            {
                await call.Console.Output.FlushAsync(CancellationToken.None).ConfigureAwait(false);
                call.Console.Errors.WriteLine($"Warning: {OpenV3Warning.Problem}. {OpenV3Warning.Remedy}");
            }
        });
    }

    private static async Task<bool> ServesV3Async(NetcdClient client, CancellationToken timeout)
    {
        try
        {
            return await client.Statistics.GetNetcdInfoAsync(timeout).ConfigureAwait(false) is { ServesV3: true };
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException)
        {
            return false; // Authentication is on, so the command must not fail.
        }
    }
}
