using System.Collections;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Diagnosis;
using Netcd.Ctl.Keys;
using Netcd.Ctl.Members;
using Netcd.Ctl.Migration;
using Netcd.Ctl.Output;
using Netcd.Ctl.Recovery;
using Netcd.Ctl.Subtrees;
using Netcd.Ctl.Usage;
using Netcd.Ctl.Users;
using Netcd.Ctl.V3;
using Netcd.Ctl.Watching;

namespace Netcd.Ctl;

/// <summary>The entry point of netcdctl.</summary>
internal static class Program
{
    /// <summary>The etcdctl release whose v2 commands are implemented.</summary>
    private const string EtcdctlVersion = "3.4.23";

    private static readonly Command[] Commands =
    [
        RecoveryCommands.Backup, HealthCommand.Command, .. KeyCommands.All, .. WatchCommands.All,
        MemberCommands.Group, UserCommands.Group, RoleCommands.Group, AuthToggleCommands.Group,
        .. SubtreeCommands.All, .. RecoveryCommands.Others, DoctorCommand.Command, TopCommand.Command, BenchCommand.Command,
        DiskUsageCommand.Command, MigrateCommand.Command, HealthCommand.EndpointGroup,
    ];

    private static async Task<int> Main(string[] args)
    {
        var arguments = ProcessCommandLine.WithRawBytes(args);
        ProcessCommandLine.HidePasswords();
        using var console = Terminal.OfProcess();

        // The program may be invoked through a link named etcdctl or etcdutl.
        var name = Path.GetFileNameWithoutExtension(ProcessCommandLine.InvokedAs()) is ("etcdctl" or "etcdutl") and var link
            ? link
            : "netcdctl";
        return await RunAsync(name, arguments, console, Variables()).ConfigureAwait(false);
    }

    /// <summary>Runs a command line and returns the exit code.</summary>
    internal static async Task<int> RunAsync(
        string name, IReadOnlyList<string> arguments, Terminal console, IReadOnlyDictionary<string, string> variables)
    {
        try
        {
            return await DispatchAsync(name, arguments, console, variables).ConfigureAwait(false);
        }
        catch (CommandException problem)
        {
            await console.Output.FlushAsync().ConfigureAwait(false);
            await console.Errors.WriteLineAsync(problem.Message).ConfigureAwait(false);
            return problem.ExitCode;
        }
    }

    private static async Task<int> DispatchAsync(
        string name, IReadOnlyList<string> arguments, Terminal console, IReadOnlyDictionary<string, string> variables)
    {
        if (name == "etcdutl")
        {
            return await new V3CommandLineTool(V3Commands.Etcdutl()).RunAsync(arguments, console, variables).ConfigureAwait(false);
        }

        Command[] v2 = [.. Commands, CompletionCommand.ForV2(() => AllCommands(name))];
        var v3 = V3Commands.Etcdctl(name, () => AllCommands(name));
        var (command, isV3, notice) = new ApiSelector(v2, v3).Select(arguments, variables);
        if (isV3)
        {
            return await new V3CommandLineTool(v3).RunAsync(arguments, console, variables).ConfigureAwait(false);
        }

        var isOwn = command is { IsEtcdctlCommand: false };
        if (isOwn && variables.TryGetValue("ETCDCTL_USER", out var user) && !variables.ContainsKey("ETCDCTL_USERNAME"))
        {
            variables = new Dictionary<string, string>(variables) { ["ETCDCTL_USERNAME"] = user };
        }

        var version = name == "etcdctl" ? EtcdctlVersion : typeof(Program).Assembly.GetName().Version?.ToString(fieldCount: 3) ?? "";
        var tool = new CommandLineTool(name, version, v2, GlobalFlags.All, GlobalFlags.Extra)
        {
            Aliases = isOwn ? FlagAliases.OfOwnCommands : ParsedFlags.NoAliases,
            V3Commands = v3.Subcommands,
            Notice = notice,
        };
        try
        {
            return await tool.RunAsync(arguments, console, variables).ConfigureAwait(false);
        }
        catch (V2NotServedException)
        {
            return await new V3CommandLineTool(v3).RunAsync(arguments, console, variables).ConfigureAwait(false);
        }
    }

    /// <summary>Merges both tables for shell completion.</summary>
    private static Command AllCommands(string name) => CompletionCommand.Merge(
        new Command(name, "") { Flags = GlobalFlags.All, ExtraFlags = GlobalFlags.Extra, Subcommands = Commands },
        V3Commands.Etcdctl(name, () => AllCommands(name)),
        inherited: []);

    private static Dictionary<string, string> Variables() =>
        Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().ToDictionary(
            variable => (string)variable.Key, variable => (string?)variable.Value ?? "", StringComparer.Ordinal);
}
