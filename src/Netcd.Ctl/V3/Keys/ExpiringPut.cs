using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Printing;

namespace Netcd.Ctl.V3.Keys;

/// <summary>The command <c>put</c> under netcdctl's own name, where it has <c>--ttl</c>.</summary>
internal static class ExpiringPut
{
    private static readonly CommandFlag Ttl = new(FlagKind.Number, "ttl", "delete the key after so many seconds, by a lease of its own")
    {
        Unit = TimeSpan.FromSeconds(1),
    };

    public static Command Command { get; } = V3KeyCommands.Put with
    {
        Flags = [.. V3KeyCommands.Put.Flags, Ttl],
        Run = static call => call.Flags.IsGiven(Ttl.Name) ? RunAsync(call) : V3KeyCommands.Put.Run(call),
    };

    private static Task<int> RunAsync(Invocation call)
    {
        V3Exit.Require(call.Flags.Number(Ttl.Name) > 0, "--ttl must be at least one second. For a key that stays, leave it out");
        V3Exit.Require(
            !call.Flags.IsGiven("lease") && !call.Flags.Switch("ignore-lease"),
            "--ttl grants a new lease, so it cannot be combined with --lease or --ignore-lease");
        var request = V3KeyCommands.PutRequestOf(call);
        return V3Session.RunAsync(call, waitsForever: false, PutAsync, KeyResults.Of);

        async Task<PutResponse> PutAsync(NetcdV3Client client)
        {
            request.Lease = (await client.Leases.GrantAsync(new LeaseGrantRequest { TTL = call.Flags.Number(Ttl.Name) })).ID;
            try
            {
                return await client.Keys.PutAsync(request);
            }
            catch (NetcdV3Exception refused) when (refused is { MayHaveBeenApplied: false, IsTransient: false })
            {
                // If this fails too, the lease has no key, and expires.
                await ((Task)client.Leases.RevokeAsync(new LeaseRevokeRequest { ID = request.Lease }))
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw;
            }
        }
    }
}
