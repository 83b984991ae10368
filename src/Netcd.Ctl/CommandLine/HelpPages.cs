using System.Text;

namespace Netcd.Ctl.CommandLine;

/// <summary>Formats help pages with etcdctl's layout, because wrapper scripts parse its columns.</summary>
internal static class HelpPages
{
    /// <summary>Formats the help of the program, or of a group when its <c>help</c> subcommand is run.</summary>
    public static string OfProgram(
        string name, string calledAs, string usage, string version, IEnumerable<Command> commands, IEnumerable<CommandFlag> flags) =>
        $"""
        NAME:
           {name} - {usage}

        USAGE:
           {calledAs} [global options] command [command options] [arguments...]

        VERSION:
           {version}

        COMMANDS:
        {Columns(commands.Select(Line))}
        {GlobalOptions(flags)}
        """;

    public static string GlobalOptions(IEnumerable<CommandFlag> flags) => $"GLOBAL OPTIONS:\n{Columns(flags.Select(Line))}";

    /// <summary>Formats the help of a group that was invoked without a subcommand.</summary>
    public static string OfGroup(string calledAs, Command group, IEnumerable<CommandFlag> flags) =>
        $"""
        NAME:
           {calledAs} - {group.Usage}

        USAGE:
           {calledAs} command [command options] [arguments...]

        COMMANDS:
        {Columns(group.Subcommands.Select(Line))}
        OPTIONS:
        {Columns(flags.Select(Line)).TrimEnd('\n')}
        """ + "\n   \n";

    /// <summary>Formats the help of a command or a group in netcdctl's own grammar.</summary>
    public static string OfOwn(CommandPath path)
    {
        var (command, words) = (path.Command, path.Words);
        var page = command.Subcommands.Count > 0
            ? OfGroup(words, command, [new(FlagKind.Switch, "help, h", "show help")])
            : OfCommand(words, command with { Flags = [.. command.Flags.Concat(command.ExtraFlags).Select(Explained)] });
        return path.Chain[0].Name != "netcdctl" ? page
            : $"{page}For the global options, such as --endpoints, run: netcdctl help\n{CommandMap.PointTo(EtcdApi.V3, words)}";
    }

    /// <summary>Adds to a flag's help what netcdctl's own grammar accepts too.</summary>
    public static CommandFlag Explained(CommandFlag flag) => flag with
    {
        Usage = flag.Usage + (flag.Unit is { } unit ? $"; also as {(unit.TotalDays == 1 ? "90d" : "30s or 10m")}" : "")
            + (flag.AlsoCalled is { } other ? $" (also --{other})" : ""),
    };

    /// <summary>Formats the help of one command.</summary>
    public static string OfCommand(string calledAs, Command command)
    {
        var options = command.Flags.Count > 0 ? " [command options]" : "";
        var arguments = command.Arguments.Length > 0 ? command.Arguments : "[arguments...]";
        var page = new StringBuilder($"NAME:\n   {calledAs} - {command.Usage}\n\nUSAGE:\n   {calledAs}{options} {arguments}");
        if (command.Description.Length > 0)
        {
            page.Append("\n\nDESCRIPTION:\n   ").Append(command.Description);
        }

        if (CommandMap.ExamplesOf(calledAs).ToArray() is { Length: > 0 } examples)
        {
            page.Append("\n\nEXAMPLE:\n   ").AppendJoin("\n   ", examples);
        }

        if (command.Flags.Count > 0)
        {
            page.Append("\n\nOPTIONS:\n").Append(Columns(command.Flags.Select(Line)).TrimEnd('\n')).Append("\n   ");
        }

        return page.Append('\n').ToString();
    }

    private static (string, string) Line(Command command) =>
        (command.Name == "help" ? "help, h" : command.Name, command.Usage);

    private static (string, string) Line(CommandFlag flag)
    {
        var (value, usage) = ("value", flag.Usage);
        if (usage.Split('`') is { Length: >= 3 } parts)
        {
            value = parts[1];
            usage = parts[0] + value + string.Join('`', parts[2..]);
        }

        var isSwitch = flag.Kind == FlagKind.Switch;
        var names = flag.AllNames.Select(name => CommandFlag.WithDashes(name) + (isSwitch ? "" : " " + value));
        var defaultText = flag.Default.Length == 0 || isSwitch ? ""
            : flag.Kind == FlagKind.Text ? $" (default: \"{flag.Default}\")"
            : $" (default: {flag.Default})";
        return (string.Join(", ", names), usage + defaultText);
    }

    private static string Columns(IEnumerable<(string Left, string Right)> lines)
    {
        var all = lines.ToArray();
        var width = all.Max(line => line.Left.Length) + 2;
        return string.Concat(all.Select(line => $"   {line.Left.PadRight(width)}{line.Right}\n"));
    }
}
