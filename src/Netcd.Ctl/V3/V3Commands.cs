using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Dispatch;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.V3.Cluster;
using Netcd.Ctl.V3.Keys;
using Netcd.Ctl.V3.Leases;
using Netcd.Ctl.V3.Offline;
using Netcd.Ctl.V3.Users;

namespace Netcd.Ctl.V3;

/// <summary>The command tables of etcdctl and etcdutl: those of 3.5, and what 3.6 added.</summary>
internal static class V3Commands
{
    /// <param name="name">The name that the program was invoked as.</param>
    /// <param name="completed">Returns the commands that shell completion offers.</param>
    public static Command Etcdctl(string name, Func<Command> completed) => new(name, "A simple command line client for etcd3.")
    {
        Flags = V3GlobalFlags.All,
        Subcommands =
        [
            V3KeyCommands.Get, .. name == "netcdctl" ? [ExpiringPut.Command, ListCommand.Command] : (Command[])[V3KeyCommands.Put],
            V3KeyCommands.Delete, TxnCommand.Command, V3KeyCommands.Compaction,
            MaintenanceCommands.Alarm, MaintenanceCommands.Defrag, EndpointCommands.Group, MaintenanceCommands.MoveLeader,
            V3WatchCommand.Command, Version(name), LeaseCommands.Group, V3MemberCommands.Group, OfflineCommands.EtcdctlSnapshot,
            MirrorCommand.Command, ConcurrencyCommands.Lock, ConcurrencyCommands.Elect, V3AuthCommands.Group, V3UserCommands.Group,
            V3RoleCommands.Group, CheckCommands.Group, DowngradeCommands.Group, V3CommandLineTool.HelpCommand,
            CompletionCommand.ForV3(name, completed),
        ],
    };

    public static Command Etcdutl() => new("etcdutl", "An administrative command line tool for etcd3.")
    {
        Flags = [V3Output.WriteOut, OfflineCommands.LockTimeout],
        Subcommands =
        [
            OfflineCommands.Backup, OfflineCommands.Defrag, OfflineCommands.EtcdutlSnapshot, Version("etcdutl"), V2StoreCheck.Group,
            OfflineHashCommand.Command, V3CommandLineTool.HelpCommand,
            CompletionCommand.ForV3("etcdutl", () => CompletionCommand.Merge(new("etcdutl", ""), Etcdutl(), [], verbs: null)),
        ],
    };

    private static Command Version(string name) => new("version", $"Prints the version of {name}")
    {
        Run = call =>
        {
            var version = call.IsEtcdctl ? V3HelpPages.EtcdVersion : CommandMap.Version;
            call.Console.Output.Write($"{name} version: {version}\nAPI version: {V3HelpPages.ApiVersion}\n");
            return Task.FromResult(ExitCode.Success);
        },
    };
}
