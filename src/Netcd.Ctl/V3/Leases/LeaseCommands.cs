using Netcd.Client.V3;
using Netcd.Client.V3.Leases;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;

namespace Netcd.Ctl.V3.Leases;

/// <summary>The <c>lease</c> commands. Most have the header's fields at the top of their JSON, and only the header as protobuf.</summary>
internal static class LeaseCommands
{
    public static Command Group { get; } = new("lease", "Lease related commands")
    {
        Arguments = "<subcommand>",
        Subcommands =
        [
            new("grant", "Creates leases") { Arguments = "<ttl>", Run = GrantAsync },
            new("revoke", "Revokes leases") { Arguments = "<leaseID>", Run = RevokeAsync },
            new("timetolive", "Get lease information")
            {
                Arguments = "<leaseID> [options]",
                Flags = [new(FlagKind.Switch, "keys", "Get keys attached to this lease")],
                Run = TimeToLiveAsync,
            },
            new("list", "List all active leases") { Run = ListAsync },
            new("keep-alive", "Keeps leases alive (renew)")
            {
                Arguments = "[options] <leaseID>",
                Flags = [new(FlagKind.Switch, "once", "Resets the keep-alive time to its original value and cobrautl.Exits immediately")],
                Run = KeepAliveAsync,
            },
        ],
    };

    private static Task<int> GrantAsync(Invocation call)
    {
        V3Exit.Require(call.Arguments.Count == 1, "lease grant command needs TTL argument");
        var seconds = call.IsEtcdctl ? call.Arguments[0] : Durations.InUnits(call.Arguments[0], TimeSpan.FromSeconds(1));
        var ttl = GoStrings.ParseInt(seconds, radix: 10, problem => V3Exit.Usage($"bad TTL ({problem})"));
        return V3Session.RunAsync(
            call,
            waitsForever: false,
            client => client.Leases.GrantAsync(new LeaseGrantRequest { TTL = ttl }),
            lease => Renewal($"lease {Hex(lease.ID)} granted with TTL({lease.TTL}s)", lease.Header, lease.ID, lease.TTL) with
            {
                Json = () => JsonOf(lease.Header, lease.ID, lease.TTL).Always("Error", lease.Error),
            },
            problem => V3Exit.Error(V3Exit.Failure, $"failed to grant lease ({problem})"));
    }

    private static Task<int> RevokeAsync(Invocation call)
    {
        var id = IdOf(call, "lease revoke command needs 1 argument");
        return V3Session.RunAsync(
            call,
            waitsForever: false,
            client => client.Leases.RevokeAsync(new LeaseRevokeRequest { ID = id }),
            response => V3Report.Confirm($"lease {Hex(id)} revoked", response, response.Header),
            problem => V3Exit.Error(V3Exit.Failure, $"failed to revoke lease ({problem})"));
    }

    private static Task<int> TimeToLiveAsync(Invocation call)
    {
        var request = new LeaseTimeToLiveRequest
        {
            ID = IdOf(call, "lease timetolive command needs lease ID as argument"),
            Keys = call.Flags.Switch("keys"),
        };
        return V3Session.RunAsync(call, waitsForever: true, client => client.Leases.TimeToLiveAsync(request), ResultOf, BadConnection);

        V3Report ResultOf(LeaseTimeToLiveResponse lease) => new(output => output.Line(lease is { GrantedTTL: 0, TTL: -1 }
            ? $"lease {Hex(lease.ID)} already expired"
            : $"lease {Hex(lease.ID)} granted with TTL({lease.GrantedTTL}s), remaining({lease.TTL}s)"
                + (request.Keys ? $", attached keys([{string.Join(' ', lease.Keys.Select(key => ArgumentBytes.Decode(key.Span)))}])" : "")))
        {
            Fields = output =>
            {
                PrintFields(output, lease.Header, lease.ID, lease.TTL);
                output.Field("GrantedTTL", lease.GrantedTTL);
                lease.Keys.ToList().ForEach(key => output.Field("Key", key));
            },
            Json = () => V3Report.JsonOf(lease.Header)
                .Always("id", lease.ID).Always("ttl", lease.TTL).Always("granted-ttl", lease.GrantedTTL)
                .Always("keys", lease.Keys.Count == 0 ? null : lease.Keys),
            Protobuf = lease.Header,
        };
    }

    private static Task<int> ListAsync(Invocation call) => V3Session.RunAsync(
        call,
        waitsForever: true,
        client => client.Leases.ListAsync(),
        list => new V3Report(output => output.Lines([$"found {list.Leases.Count} leases", .. list.Leases.Select(lease => Hex(lease.ID))]))
        {
            Fields = output =>
            {
                output.Header(list.Header);
                list.Leases.ToList().ForEach(lease => output.LeaseField("ID", lease.ID));
            },
            Json = () => V3Report.JsonOf(list.Header)
                .Always("leases", list.Leases.Select(lease => new GoJsonObject().Always("id", lease.ID))),
            Protobuf = list.Header,
        },
        BadConnection);

    private static async Task<int> KeepAliveAsync(Invocation call)
    {
        var id = IdOf(call, "lease keep-alive command needs lease ID as argument");
        if (call.Flags.Switch("once"))
        {
            return await V3Session.RunAsync(
                call, waitsForever: true, client => client.Leases.KeepAliveOnceAsync(id), ResultOf, BadConnection);
        }

        using var session = new V3Session(call, waitsForever: true);
        var client = await session.ConnectAsync();
        try
        {
            LeaseRenewal? last = null;
            await foreach (var renewal in client.Leases.RenewUntilLostAsync(id, grant: null, CancellationToken.None))
            {
                last = renewal;
                session.Output.Print(ResultOf(renewal.Response));
            }

            if (last?.Remaining(call.Clock) <= TimeSpan.Zero)
            {
                V3Session.Warn(call, "no member has renewed the lease within its TTL, so it may have expired", "lease", Hex(id));
            }
        }
        catch (NetcdV3Exception failure)
        {
            throw BadConnection(V3Session.Describe(failure));
        }

        if (session.Output.Format == "simple")
        {
            session.Output.Print($"lease {Hex(id)} expired or revoked.");
        }

        return ExitCode.Success;

        static V3Report ResultOf(LeaseKeepAliveResponse lease) =>
            Renewal($"lease {Hex(lease.ID)} keepalived with TTL({lease.TTL})", lease.Header, lease.ID, lease.TTL);
    }

    private static V3Report Renewal(string line, ResponseHeader header, long id, long ttl) => new(output => output.Line(line))
    {
        Fields = output => PrintFields(output, header, id, ttl),
        Json = () => JsonOf(header, id, ttl),
        Protobuf = header,
    };

    private static GoJsonObject JsonOf(ResponseHeader header, long id, long ttl) =>
        V3Report.JsonOf(header).Always("ID", id).Always("TTL", ttl);

    private static void PrintFields(V3Output output, ResponseHeader header, long id, long ttl)
    {
        output.Header(header);
        output.LeaseField("ID", id);
        output.Field("TTL", ttl);
    }

    private static long IdOf(Invocation call, string usage)
    {
        V3Exit.Require(call.Arguments.Count == 1, usage);
        return GoStrings.ParseInt(call.Arguments[0], 16, problem => V3Exit.Usage($"bad lease ID arg ({problem}), expecting ID in Hex"));
    }

    private static string Hex(long id) => id < 0 ? $"-{-(Int128)id:x15}" : $"{id:x16}";

    private static CommandException BadConnection(string problem) => V3Exit.Error(V3Exit.BadConnection, problem);
}
