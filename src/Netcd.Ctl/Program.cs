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
    /// <param name="name">The name that the program was invoked as.</param>
    /// <param name="verbs">The API whose subcommands a shell completes.</param>
    internal static Command V2Table(string name, EtcdApi verbs) =>
        new(name, "") { Subcommands = [.. Commands, CompletionCommand.ForV2(() => AllCommands(name, verbs))] };

    /// <summary>Merges both tables.</summary>
    /// <inheritdoc cref="V2Table" path="/param"/>
    internal static Command AllCommands(string name, EtcdApi? verbs) => CompletionCommand.Merge(
        new Command(name, "") { Flags = GlobalFlags.All, ExtraFlags = GlobalFlags.Extra, Subcommands = Commands },
        V3Commands.Etcdctl(name, () => AllCommands(name, verbs)),
        inherited: [],
        verbs);

    private static async Task<int> DispatchAsync(
        string name, IReadOnlyList<string> arguments, Terminal console, IReadOnlyDictionary<string, string> variables)
    {
        if (name == "etcdutl")
        {
            return await new V3CommandLineTool(V3Commands.Etcdutl()).RunAsync(arguments, console, variables);
        }

        var verbs = variables.GetValueOrDefault("ETCDCTL_API") == "2" ? EtcdApi.V2 : EtcdApi.V3;
        var (v2, v3) = (V2Table(name, verbs), V3Commands.Etcdctl(name, () => AllCommands(name, verbs)));
        var map = new CommandMap(() => AllCommands(name, verbs: null));
        var selected = await new ApiSelector(v2.Subcommands, v3).SelectAsync(arguments, console, variables);
        if (selected.IsV3)
        {
            var tool = new V3CommandLineTool(v3) { Map = name == "netcdctl" ? map : null, Selected = selected };
            return await tool.RunAsync(selected.Arguments, console, variables);
        }

        var isOwn = selected.V2Command is { IsEtcdctlCommand: false };
        if (name == "etcdctl" && !isOwn)
        {
            var version = ReleaseStamp.Read()?.ForClients.ToString() ?? EtcdctlVersion;
            return await new CommandLineTool(name, version, v2.Subcommands, GlobalFlags.All, GlobalFlags.Extra)
                .RunAsync(selected.Arguments, console, variables);
        }

        if (isOwn)
        {
            Credentials.RejectToken(selected.Arguments);
        }

        if (isOwn && variables.TryGetValue("ETCDCTL_USER", out var user) && !variables.ContainsKey("ETCDCTL_USERNAME"))
        {
            variables = new Dictionary<string, string>(variables) { ["ETCDCTL_USERNAME"] = user };
        }

        return await new OwnCommandLineTool(v2, map).RunAsync(selected, console, variables);
    }

    private static Dictionary<string, string> Variables() =>
        Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().ToDictionary(
            variable => (string)variable.Key, variable => (string?)variable.Value ?? "", StringComparer.Ordinal);
}
