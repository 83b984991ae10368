using System.Collections;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Diagnosis;
using Netcd.Ctl.Keys;
using Netcd.Ctl.Members;
using Netcd.Ctl.Output;
using Netcd.Ctl.Recovery;
using Netcd.Ctl.Subtrees;
using Netcd.Ctl.Users;
using Netcd.Ctl.Watching;

namespace Netcd.Ctl;

/// <summary>The entry point of netcdctl.</summary>
internal static class Program
{
    /// <summary>The etcdctl release whose commands are implemented.</summary>
    private const string EtcdctlVersion = "3.4.23";

    private static readonly Command[] Commands =
    [
        RecoveryCommands.Backup, HealthCommand.Command, .. KeyCommands.All, .. WatchCommands.All,
        MemberCommands.Group, UserCommands.Group, RoleCommands.Group, AuthToggleCommands.Group,
        .. SubtreeCommands.All, .. RecoveryCommands.Others, DoctorCommand.Command, TopCommand.Command, BenchCommand.Command,
        HealthCommand.EndpointGroup,
    ];

    private static async Task<int> Main(string[] args)
    {
        var arguments = ProcessCommandLine.WithRawBytes(args);
        ProcessCommandLine.HidePasswords();
        using var console = Terminal.OfProcess();

        // The program may be invoked through a link named etcdctl.
        var name = Path.GetFileNameWithoutExtension(ProcessCommandLine.InvokedAs()) == "etcdctl" ? "etcdctl" : "netcdctl";
        return await RunAsync(name, arguments, console, Variables()).ConfigureAwait(false);
    }

    /// <summary>Runs a command line and returns the exit code.</summary>
    internal static async Task<int> RunAsync(
        string name, IReadOnlyList<string> arguments, Terminal console, IReadOnlyDictionary<string, string> variables)
    {
        var version = name == "etcdctl" ? EtcdctlVersion : typeof(Program).Assembly.GetName().Version?.ToString(fieldCount: 3) ?? "";
        try
        {
            var tool = new CommandLineTool(
                name, version, [.. Commands, CompletionCommand.For(Commands, [.. GlobalFlags.All, .. GlobalFlags.Extra])],
                GlobalFlags.All, GlobalFlags.Extra);
            return await tool.RunAsync(arguments, console, variables).ConfigureAwait(false);
        }
        catch (CommandException problem)
        {
            await console.Output.FlushAsync().ConfigureAwait(false);
            await console.Errors.WriteLineAsync(problem.Message).ConfigureAwait(false);
            return problem.ExitCode;
        }
    }

    private static Dictionary<string, string> Variables() =>
        Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().ToDictionary(
            variable => (string)variable.Key, variable => (string?)variable.Value ?? "", StringComparer.Ordinal);
}
