using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;

namespace Netcd.Ctl.V3.Users;

/// <summary>Explains an empty list of v3 users or roles, if v2 has users.</summary>
internal static class V2UserHint
{
    public static async Task NoteAsync(Invocation call, NetcdV3Client v3, int listed)
    {
        if (listed > 0)
        {
            return;
        }

        using var timeout = new CancellationTokenSource(v3.Options.ConnectTimeout, v3.Options.Time);
        try
        {
            using var client = V3Clients.OpenV2AsGuest(v3);
            if (await client.Auth.IsEnabledAsync(timeout.Token)
                || (await client.Auth.ListUsersAsync(timeout.Token)).Count > 0)
            {
                call.Console.Errors.WriteLine("Note: This command uses the v3 API, and v2 has users. For v2, set ETCDCTL_API=2.");
            }
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException or ArgumentException)
        {
            // There is no v2 API, or the endpoint has a form that only v3 accepts.
        }
    }
}
