using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;

namespace Netcd.Ctl.Dispatch;

/// <summary>Runs a line in netcdctl's own grammar: its own commands under any name, and the v2 commands under its own name.</summary>
/// <param name="root">The program, with those commands.</param>
/// <param name="map">The program's help.</param>
internal sealed class OwnCommandLineTool(Command root, CommandMap map)
{
    private static readonly CommandFlag Help = new(FlagKind.Switch, "help, h", "show help");
    private static readonly CommandFlag Version = new(FlagKind.Switch, "version, v", "print the version");

    /// <summary>Runs a command line and returns the exit code.</summary>
    public async Task<int> RunAsync(ApiSelector.Selection selected, Terminal console, IReadOnlyDictionary<string, string> variables)
    {
        var global = new ParsedFlags([.. GlobalFlags.All, .. GlobalFlags.Extra, Help, Version])
        {
            Aliases = FlagAliases.OfOwnCommands,
            IsOwnGrammar = true,
        };
        var (path, values, isHelp) = OwnLine.Parse(root, selected.Arguments, global, map.Find);
        var command = path.Command;
        if (global.Switch("version"))
        {
            var api = (selected.Named ?? ApiChoice.OfVariable(variables)) == EtcdApi.V2 ? "2" : V3HelpPages.ApiVersion;
            console.Output.Write(path.IsRoot
                ? $"{root.Name} version: {CommandMap.Version}\nAPI version: {api}\n"
                : throw CommandException.Usage($"--version takes no command. Run {root.Name} version"));
            return ExitCode.Success;
        }

        if (isHelp || global.Switch("help") || command.Subcommands.Count > 0)
        {
            console.Output.Write(!path.IsRoot ? HelpPages.OfOwn(path)
                : selected.Named == EtcdApi.V2 ? map.FormatV2(global.Definitions)
                : map.Format(showsAll: selected.Named is not null || values.Arguments is not [], V3GlobalFlags.All));
            return ExitCode.Success;
        }

        var call = new Invocation(values, global, console, variables)
        {
            IsEtcdctl = root.Name == "etcdctl",
            IsEtcdctlCommand = command.IsEtcdctlCommand,
            Api = selected.Named,
            OnNothingFound = selected.OnNothingFound,
        };
        ChooseFormat(call, path);
        try
        {
            return await command.RunWithProgressAsync(call);
        }
        catch (Exception failure) when (FailureMessages.IsOfCommand(failure))
        {
            var error = FailureMessages.ErrorOf(call, failure);
            throw call.PasswordHint.Explain(command.IsEtcdctlCommand ? error : ConnectionFailure.Unify(call, error));
        }
    }

    /// <summary>The variable is for all commands, so one that lacks its table prints what it has for people.</summary>
    private static void ChooseFormat(Invocation call, CommandPath path)
    {
        var flag = GlobalFlags.Output;
        var formats = call.IsEtcdctlCommand ? flag.Choices : path.Command.Formats;
        if (!call.IsEtcdctlCommand && !call.Global.IsGiven(flag.Name) && call.Variable("ETCDCTL_WRITE_OUT") is { Length: > 0 } wanted
            && (formats.Contains(wanted) || !V3Output.WriteOut.Choices.Contains(wanted)))
        {
            call.Global.Set(flag, flag.Name, wanted);
        }

        if (!formats.Contains(call.Format))
        {
            throw CommandException.Error(ExitCode.BadArguments, Mistakes.UnknownFormat(call.Format, path.Words, formats));
        }
    }
}
