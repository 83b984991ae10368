using Netcd.Client;
using Netcd.Client.Members;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>The <c>top</c> command, which periodically shows the members' activity.</summary>
internal static class TopCommand
{
    private const string ClearScreen = "\u001b[H\u001b[J";

    public static Command Command { get; } = new("top", "show members, rates and the busiest clients live, until CTRL+C")
    {
        Arguments = " ",
        IsEtcdctlCommand = false,
        Flags =
        [
            new(FlagKind.Number, "interval", "seconds between refreshes", "2") { Unit = TimeSpan.FromSeconds(1) },
            new(FlagKind.Number, "count", "number of refreshes; 0 for no limit", "0"),
            new(FlagKind.Number, "clients", "number of clients to show", "10"),
            new(FlagKind.Text, "sort", "order of the clients: time, requests, bytes or watches", "time")
            {
                Choices = ["time", "requests", "bytes", "watches"],
            },
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(Invocation call)
    {
        using var interrupted = new CtrlCHandler();
        using var cluster = await V2Session.OpenAsync(call);
        var options = cluster.Options;
        await V3Probe.RefuseWrongPasswordAsync(options);
        var interval = TimeSpan.FromSeconds(Math.Clamp(call.Flags.Number("interval"), 1, 3600));
        var before = new Dictionary<string, MemberSample>();
        IReadOnlyList<ClusterMember> members = [];
        for (var refresh = 1L; ; refresh++)
        {
            members = await ListAsync(call, cluster, members);
            var states = await Task.WhenAll(members.Select(async member =>
                new MemberActivity(member, before.GetValueOrDefault(member.Id),
                    await MemberSample.ReadAsync(options, member))));
            Print(call, states);
            before = states.Where(state => state.Now is not null).ToDictionary(state => state.Member.Id, state => state.Now!);
            await call.Console.Output.FlushAsync(CancellationToken.None);
            if (refresh == call.Flags.Number("count"))
            {
                return ExitCode.Success;
            }

            try
            {
                await Task.Delay(interval, interrupted.Token);
            }
            catch (OperationCanceledException)
            {
                return ExitCode.Success;
            }
        }
    }

    /// <summary>Lists the members. Returns the previous list while no member responds, so that all of them are shown as down.</summary>
    private static async Task<IReadOnlyList<ClusterMember>> ListAsync(
        Invocation call, V2Session cluster, IReadOnlyList<ClusterMember> before)
    {
        try
        {
            return await cluster.Client.Members.ListAsync();
        }
        catch (ClusterUnavailableException) when (before.Count > 0)
        {
            return before;
        }
        catch (NetcdException problem)
        {
            var seed = GrpcPort.IsHttpMissing(problem) ? await V3MemberList.ReadAsync(cluster.Options) : null;
            return seed?.Members ?? throw FailureMessages.ErrorOf(call, problem);
        }
    }

    private static void Print(Invocation call, MemberActivity[] states)
    {
        var clientsMax = (int)Math.Clamp(call.Flags.Number("clients"), 0, int.MaxValue);
        ClientRow[] clients = [.. ClientRow.Sort(ClientRow.Of(states), call.Flags.Text("sort")).Take(clientsMax)];
        if (call.WantsJson)
        {
            JsonLine.Print(call.Console.Output, json =>
            {
                json.WriteObjects("members", states, state => state.Write(json));
                json.WriteObjects("clients", clients, client => client.Write(json));
            });
            return;
        }

        call.Console.Output.Write(call.Console.IsOutputTerminal ? ClearScreen : "");
        call.Console.Output.WriteLine(MemberActivity.Heading);
        foreach (var state in states)
        {
            call.Console.Output.WriteLine(state.ToString());
        }

        if (clients.Length > 0)
        {
            call.Console.Output.WriteLine();
            call.Console.Output.WriteLine(ClientRow.Heading);
            Array.ForEach(clients, client => call.Console.Output.WriteLine(client.ToString()));
        }
        else if (clientsMax > 0 && states.Any(state => state.Now is { HidesClients: true }))
        {
            call.Console.Output.WriteLine();
            call.Console.Output.WriteLine("Only root may see the clients: give --user.");
        }
    }
}
