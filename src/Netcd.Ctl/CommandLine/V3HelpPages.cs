using System.Text;
using Netcd.Server.Lifecycle;

namespace Netcd.Ctl.CommandLine;

/// <summary>Formats the help of the v3 commands as etcdctl 3.5 does, and that of etcdutl.</summary>
internal static class V3HelpPages
{
    private const int TabWidth = 8;

    public static string EtcdVersion => Release.ToString();

    public static string ApiVersion => Release.ToString(fieldCount: 2);

    private static Version Release => ReleaseStamp.Read()?.ForClients ?? new Version(3, 5, 30);

    public static string OfEtcdctl(CommandPath path)
    {
        path = Listed(path);
        var command = path.Command;
        var name = path.IsRoot ? command.Name : path.Words[(path.Chain[0].Name.Length + 1)..];
        var page = new StringBuilder($"NAME:\n\t{name} - {command.Usage}\n\nUSAGE:\n\t{UsageLine(path)}\n");
        page.Append(path.IsRoot ? $"\nVERSION:\n\t{EtcdVersion}\n" : "");
        if (command.Subcommands.Count > 0)
        {
            page.Append($"\nAPI VERSION:\n\t{ApiVersion}\n\n\nCOMMANDS:\n").Append(AlignWithTabs("\t", Leaves(command, prefix: "")));
        }

        if (command.Description.Length > 0)
        {
            page.Append("\nDESCRIPTION:\n").AppendJoin("", command.Description.Split('\n').Select(line => $"\t{line}\n"));
        }

        page.Append("\nOPTIONS:\n").Append(AlignWithTabs("", Sorted(path.OwnFlags).Select(EtcdctlLine)));
        if (!path.IsRoot)
        {
            page.Append('\n').Append(GlobalOptions(path.InheritedFlags));
        }

        return page.Append('\n').ToString();
    }

    private static string GlobalOptions(IEnumerable<CommandFlag> flags) =>
        $"GLOBAL OPTIONS:\n{AlignWithTabs("", Sorted(flags).Select(EtcdctlLine))}";

    public static string OfEtcdutl(CommandPath path)
    {
        path = Listed(path);
        var listed = path.Command.Subcommands.Where(command => !command.IsHidden).OrderBy(command => command.Name, StringComparer.Ordinal);
        var isGroup = path.Command.Subcommands.Count > 0;
        var page = new StringBuilder($"Usage:\n  {(isGroup ? $"{path.Words} [command]" : UsageLine(path))}\n");
        if (isGroup)
        {
            page.Append("\nAvailable Commands:\n").AppendJoin("", listed.Select(command => $"  {command.Name,-11} {command.Usage}\n"));
        }

        page.Append("\nFlags:\n").Append(EtcdutlLines(path.OwnFlags));
        page.Append(path.IsRoot ? "" : $"\nGlobal Flags:\n{EtcdutlLines(path.InheritedFlags)}");
        return page.Append(isGroup ? $"\nUse \"{path.Words} [command] --help\" for more information about a command.\n" : "").ToString();
    }

    /// <summary>Formats a value as the help and <c>--debug</c> show it.</summary>
    public static string ValueText(CommandFlag flag, string value) => flag.Kind switch
    {
        FlagKind.Switch when value.Length == 0 => "false",
        FlagKind.Number or FlagKind.Unsigned when value.Length == 0 => "0",
        FlagKind.List => $"[{value}]",
        _ => value,
    };

    /// <summary>Under etcd's names the help is that of <see cref="EtcdVersion"/>, so it omits what a later version added.</summary>
    private static CommandPath Listed(CommandPath path) => new(
    [
        .. path.Chain.Select(command => path.Chain[0].Name == "netcdctl" ? command with
        {
            Flags = [.. command.Flags.Select(HelpPages.Explained)],
        }
        : command with
        {
            Flags = [.. command.Flags.Where(flag => !flag.IsOfNetcd && (!flag.IsOfEtcd36 || Release.Minor >= 6))],
            Subcommands = [.. command.Subcommands.Where(subcommand => !subcommand.IsOfEtcd36 || Release.Minor >= 6)],
        }),
    ]);

    private static string UsageLine(CommandPath path) => $"{path.Words} {path.Command.Arguments}".TrimEnd() + " [flags]";

    private static IEnumerable<CommandFlag> Sorted(IEnumerable<CommandFlag> flags) =>
        flags.OrderBy(flag => flag.Name, StringComparer.Ordinal);

    private static IEnumerable<(string, string)> Leaves(Command group, string prefix) =>
        group.Subcommands.OrderBy(command => command.Name, StringComparer.Ordinal).SelectMany(command =>
            command.Subcommands.Count > 0 ? Leaves(command, $"{prefix}{command.Name} ") : [(prefix + command.Name, command.Usage)]);

    private static string NamesOf(CommandFlag flag) => (flag.AllNames is [_, var letter] ? $"  -{letter}, --" : "      --") + flag.Name;

    private static (string, string) EtcdctlLine(CommandFlag flag) => (
        NamesOf(flag) + flag.Kind switch
        {
            FlagKind.Switch => $"[={ValueText(flag, flag.Default)}]",
            FlagKind.Text => $"=\"{flag.Default}\"",
            _ => $"={ValueText(flag, flag.Default)}",
        },
        flag.Usage);

    private static string EtcdutlLines(IEnumerable<CommandFlag> flags)
    {
        var lines = Sorted(flags).Select(flag => (
            Left: NamesOf(flag) + flag.Kind switch { FlagKind.Switch => "", FlagKind.Unsigned => " uint", _ => " string" },
            Right: flag.Usage + (flag.Default.Length == 0 ? ""
                : flag.Kind == FlagKind.Text ? $" (default \"{flag.Default}\")"
                : $" (default {flag.Default})"))).ToArray();
        var width = lines.Max(line => line.Left.Length) + 3;
        return string.Concat(lines.Select(line => $"{line.Left.PadRight(width)}{line.Right}\n"));
    }

    private static string AlignWithTabs(string indent, IEnumerable<(string Left, string Right)> lines)
    {
        var all = lines.ToArray();
        var stops = (all.Max(line => line.Left.Length) / TabWidth) + 1;
        return string.Concat(
            all.Select(line => $"{indent}{line.Left}{new string('\t', stops - (line.Left.Length / TabWidth))}{line.Right}\n"));
    }
}
