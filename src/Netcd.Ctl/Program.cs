using System.Collections;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Dispatch;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Certificates;
using Netcd.Ctl.Tools.Diagnosis;
using Netcd.Ctl.Tools.Migration;
using Netcd.Ctl.Tools.Reading;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Ctl.Tools.Subtrees;
using Netcd.Ctl.Tools.Trial;
using Netcd.Ctl.Tools.Undo;
using Netcd.Ctl.Tools.Usage;
using Netcd.Ctl.V2.Keys;
using Netcd.Ctl.V2.Members;
using Netcd.Ctl.V2.Users;
using Netcd.Ctl.V2.Watching;
using Netcd.Ctl.V3;
using Netcd.Platform;
using Netcd.Server.Lifecycle;

namespace Netcd.Ctl;

/// <summary>The entry point of netcdctl.</summary>
internal static class Program
{
    /// <summary>The etcdctl release whose v2 commands are implemented.</summary>
    private const string EtcdctlVersion = "3.4.23";

    private static readonly Command[] Commands =
    [
        RecoveryCommands.Backup, V2HealthCommand.Command, .. V2KeyCommands.All, .. V2WatchCommands.All,
        V2MemberCommands.Group, V2UserCommands.Group, V2RoleCommands.Group, V2AuthToggleCommands.Group,
        ExportCommand.Command, .. SubtreeCommands.All, .. RecoveryCommands.Others, DoctorCommand.Command, TopCommand.Command,
        BenchCommand.Command, DiskUsageCommand.Command, MigrateCommand.Command, ArchiveCommands.GroupWith(ChangesCommand.Command),
        UndoCommand.Command, V2HealthCommand.EndpointGroup, ScrubCommand.Command, CertCommands.Group, TrialCommands.Group,
        DiffCommand.Command,
    ];

    private static async Task<int> Main(string[] args)
    {
        var arguments = ProcessCommandLine.WithRawBytes(args);
        ProcessCommandLine.HidePasswords();
        SystemTls.EnsureHome();
        using var console = Terminal.OfProcess();
        var (isStamped, variables) = (ReleaseStamp.Read() is not null, Variables());
        var name = NameOf(Path.GetFileNameWithoutExtension(ProcessCommandLine.InvokedAs()), isStamped);
        if (isStamped && name == "etcdctl" && variables.GetValueOrDefault("ETCDCTL_API", "").Length == 0)
        {
            variables["ETCDCTL_API"] = "3";
        }

        return await RunAsync(name, arguments, console, variables);
    }

    /// <summary>A link may be named etcdctl or etcdutl. Installers also rename the files of a drop-in package for etcd.</summary>
    private static string NameOf(string file, bool isStamped) =>
        file is "etcdctl" or "etcdutl" ? file
        : !isStamped || file.StartsWith("netcdctl", StringComparison.Ordinal) ? "netcdctl"
        : file.Contains("etcdutl", StringComparison.Ordinal) ? "etcdutl"
        : "etcdctl";

    /// <summary>Runs a command line and returns the exit code.</summary>
    internal static async Task<int> RunAsync(
        string name, IReadOnlyList<string> arguments, Terminal console, IReadOnlyDictionary<string, string> variables)
    {
        try
        {
            return await DispatchAsync(name, arguments, console, variables);
        }
        catch (Exception failure) when (failure.GetBaseException() is OutOfMemoryException || failure is CommandException)
        {
            // The binary has no stack traces, so the runtime would print only addresses.
            var problem = failure as CommandException ?? CommandException.Usage(
                "there is not enough memory for this command. Give it fewer keys, or run it where netcdctl gets more memory");
            await console.Output.FlushAsync();
            await console.Errors.WriteLineAsync(problem.Message);
            return problem.ExitCode;
        }
    }

    /// <summary>Returns the table of the v2 commands and netcdctl's own.</summary>
    internal static Command[] V2Commands(string name) => [.. Commands, CompletionCommand.ForV2(() => AllCommands(name))];

    private static async Task<int> DispatchAsync(
        string name, IReadOnlyList<string> arguments, Terminal console, IReadOnlyDictionary<string, string> variables)
    {
        if (name == "etcdutl")
        {
            return await new V3CommandLineTool(V3Commands.Etcdutl()).RunAsync(arguments, console, variables);
        }

        var v2 = V2Commands(name);
        var map = name == "netcdctl" ? new CommandMap(v2) : null;
        var v3 = V3Commands.Etcdctl(name, () => AllCommands(name));
        (var command, var isV3, arguments, var api) = await new ApiSelector(v2, v3).SelectAsync(arguments, console, variables);
        if (isV3)
        {
            return await new V3CommandLineTool(v3) { Map = map, Api = api }.RunAsync(arguments, console, variables);
        }

        var isOwn = command is { IsEtcdctlCommand: false };
        if (isOwn)
        {
            Credentials.RejectToken(arguments);
        }

        if (isOwn && variables.TryGetValue("ETCDCTL_USER", out var user) && !variables.ContainsKey("ETCDCTL_USERNAME"))
        {
            variables = new Dictionary<string, string>(variables) { ["ETCDCTL_USERNAME"] = user };
        }

        var version = name == "etcdctl"
            ? ReleaseStamp.Read()?.ForClients.ToString() ?? EtcdctlVersion
            : typeof(Program).Assembly.GetName().Version?.ToString(fieldCount: 3) ?? "";
        var tool = new CommandLineTool(name, version, v2, GlobalFlags.All, GlobalFlags.Extra)
        {
            Aliases = isOwn ? FlagAliases.OfOwnCommands : ParsedFlags.NoAliases,
            Map = map,
            Api = api,
        };
        return await tool.RunAsync(arguments, console, variables);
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
