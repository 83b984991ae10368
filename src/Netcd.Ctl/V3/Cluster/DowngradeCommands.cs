using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Printing;
using DowngradeAction = Netcd.Client.V3.Messages.DowngradeRequest.Types.DowngradeAction;

namespace Netcd.Ctl.V3.Cluster;

/// <summary>The <c>downgrade</c> commands, which lower the cluster version by one minor version.</summary>
internal static class DowngradeCommands
{
    public static Command Group { get; } = new("downgrade", "Downgrade related commands")
    {
        Arguments = "<subcommand>",
        IsOfEtcd36 = true,
        Subcommands =
        [
            new("validate", "Checks whether the cluster can be downgraded to a version")
            {
                Arguments = "<TARGET_VERSION>",
                Run = call => RunAsync(call, "validate", new() { Action = DowngradeAction.Validate, Version = TargetOf(call) }),
            },
            new("enable", "Starts a downgrade of the cluster")
            {
                Arguments = "<TARGET_VERSION>",
                Run = call => RunAsync(call, "enable", new() { Action = DowngradeAction.Enable, Version = TargetOf(call) }),
            },
            new("cancel", "Cancels the downgrade in progress")
            {
                Run = call => RunAsync(call, "cancel", new() { Action = DowngradeAction.Cancel }),
            },
        ],
    };

    private static string TargetOf(Invocation call)
    {
        V3Exit.Require(call.Arguments.Count > 0, "TARGET_VERSION not provided");
        V3Exit.Require(call.Arguments.Count == 1, "too many arguments");
        V3Exit.Require(call.Arguments[0].Length > 0, "target version not provided");
        return call.Arguments[0];
    }

    private static Task<int> RunAsync(Invocation call, string name, DowngradeRequest request) => V3Session.RunAsync(
        call,
        waitsForever: false,
        client => client.Maintenance.DowngradeAsync(request),
        response => new V3Report(output => output.Line($"Downgrade {name} success, cluster version {response.Version}"))
        {
            Json = () => V3Report.JsonWith(response.Header).Text("version", response.Version),
            Protobuf = response,
        });
}
