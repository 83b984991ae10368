using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tools.Recovery;
using Netcd.GoText;

namespace Netcd.Ctl.V3.Cluster;

/// <summary>The commands <c>alarm</c>, <c>defrag</c> and <c>move-leader</c>.</summary>
internal static class MaintenanceCommands
{
    public static Command Alarm { get; } = new("alarm", "Alarm related commands")
    {
        Arguments = "<subcommand>",
        Subcommands =
        [
            new("disarm", "Disarms all alarms") { Run = call => AlarmAsync(call, "disarm", DisarmAsync) },
            new("list", "Lists all alarms") { Run = call => AlarmAsync(call, "list", client => client.Maintenance.AlarmAsync(new())) },
        ],
    };

    public static Command Defrag { get; } = new("defrag", "Defragments the storage of the etcd members with given endpoints")
    {
        SurplusAdvice = static _ => "Name the members with --endpoints",
        Flags =
        [
            EndpointCommands.ClusterFlag,
            new(FlagKind.Text, "data-dir", "Optional. If present, defragments a data directory not in use by etcd."),
        ],
        Activity = "defragmenting",
        Run = DefragAsync,
    };

    public static Command MoveLeader { get; } = new("move-leader", "Transfers leadership to another etcd cluster member.")
    {
        Arguments = "<transferee-member-id>",
        Run = MoveLeaderAsync,
    };

    public static string NameOf(AlarmType alarm) => alarm switch
    {
        AlarmType.None => "NONE",
        AlarmType.Nospace => "NOSPACE",
        AlarmType.Corrupt => "CORRUPT",
        _ => $"{(int)alarm}",
    };

    private static Task<int> AlarmAsync(Invocation call, string name, Func<NetcdV3Client, Task<AlarmResponse>> send)
    {
        V3Exit.Require(call.Arguments.Count == 0, $"alarm {name} command accepts no arguments");
        return V3Session.RunAsync(call, waitsForever: false, send, response => new V3Report(output => output.Lines(
            response.Alarms.Select(alarm => $"{(alarm.MemberID == 0 ? "" : $"memberID:{alarm.MemberID} ")}alarm:{NameOf(alarm.Alarm)} ")))
        {
            Fields = output =>
            {
                output.Header(response.Header);
                foreach (var alarm in response.Alarms)
                {
                    output.IdField("MemberID", alarm.MemberID);
                    output.Field("AlarmType", NameOf(alarm.Alarm));
                    output.Line("");
                }
            },
            Json = () => V3Report.JsonWith(response.Header).List(
                "alarms",
                response.Alarms.Select(alarm => new GoJsonObject().Number("memberID", alarm.MemberID).Number("alarm", (int)alarm.Alarm))),
            Protobuf = response,
        });
    }

    private static async Task<AlarmResponse> DisarmAsync(NetcdV3Client client)
    {
        var disarmed = new AlarmResponse();
        foreach (var alarm in (await client.Maintenance.AlarmAsync(new())).Alarms)
        {
            var request =
                new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Deactivate, MemberID = alarm.MemberID, Alarm = alarm.Alarm };
            disarmed.Alarms.AddRange((await client.Maintenance.AlarmAsync(request)).Alarms);
        }

        return disarmed;
    }

    private static async Task<int> DefragAsync(Invocation call)
    {
        if (call.Flags.Text("data-dir") is { Length: > 0 } directory)
        {
            call.Console.Errors.Write("Use `etcdutl defrag` instead. The --data-dir is going to be decomissioned in v3.6.\n\n");
            await OfflineDefrag.RunAsync(directory, call.Console);
            return ExitCode.Success;
        }

        using var session = new V3Session(call, waitsForever: false);
        var exitCode = ExitCode.Success;
        foreach (var endpoint in await EndpointCommands.EndpointsAsync(session, call.Flags.Switch("cluster")))
        {
            var startedAt = call.Clock.GetTimestamp();
            string Took(string end) => session.Output.IsAtLeast36
                ? $". took {GoDuration.Format((long)call.Clock.GetElapsedTime(startedAt).TotalNanoseconds)}{end}"
                : "";

            try
            {
                await session.CreateClient(endpoint).Maintenance.DefragmentAsync();
                session.Output.Print($"Finished defragmenting etcd member[{endpoint}]{Took(end: "")}");
            }
            catch (NetcdV3Exception failure)
            {
                call.Console.Errors.WriteLine(
                    $"Failed to defragment etcd member[{endpoint}]{Took(end: ".")} ({V3Session.Describe(failure)})");
                exitCode = V3Exit.Failure;
            }
        }

        return exitCode;
    }

    private static async Task<int> MoveLeaderAsync(Invocation call)
    {
        V3Exit.Require(call.Arguments.Count == 1, "move-leader command needs 1 argument");
        var target = GoStrings.ParseId(call.Arguments[0], V3Exit.Usage);
        using var session = new V3Session(call, waitsForever: false);
        foreach (var endpoint in await EndpointCommands.EndpointsAsync(session, isCluster: false))
        {
            var member = session.CreateClient(endpoint).Maintenance;
            var status = await member.StatusAsync();
            if (status.Leader == status.Header.MemberId)
            {
                var moved = await member.MoveLeaderAsync(new MoveLeaderRequest { TargetID = target });
                var line = $"Leadership transferred from {status.Leader:x} to {target:x}";
                session.Output.Print(V3Report.Confirm(line, moved, moved.Header) with { Fields = null });
                return ExitCode.Success;
            }
        }

        throw V3Exit.Usage($"no leader endpoint given at [{string.Join(' ', session.Target.Endpoints)}]");
    }
}
