using Netcd.Ctl.Connections;

namespace Netcd.Ctl.CommandLine;

/// <summary>Decides whether a command line is for the v2 or the v3 command table.</summary>
/// <remarks>
/// A command that only one table has always runs. For the others <c>ETCDCTL_API</c> decides. Without it they are v2's, unless a flag
/// is given that only v3 has.
/// </remarks>
internal sealed class ApiSelector(IReadOnlyList<Command> v2Commands, Command v3Root)
{
    /// <summary>Returns the v2 command that the line names, if there is one, and whether the v3 table runs the line.</summary>
    /// <exception cref="CommandException">The variable decides, and is invalid.</exception>
    public (Command? V2Command, bool IsV3) Select(IReadOnlyList<string> arguments, string variable)
    {
        var (words, flags) = Split(arguments);
        words = words is ["help" or "h", ..] ? words[1..] : words;
        var v2 = words is [var first, ..] ? v2Commands.FirstOrDefault(command => command.Name == first) : null;
        var v3 = words.Count > 0 ? CommandPath.FindSubcommand(v3Root, words[0]) : null;
        if (v2 is not null && v3?.Name != v2.Name)
        {
            return (v2, IsV3: false);
        }

        // An abbreviation of a shared command is no command in v2, and must not run against v3 unasked.
        var v2Leaf = words is [_, var second, ..] ? v2?.Subcommands.FirstOrDefault(command => command.Name == second) : null;
        var v3Leaf = words.Count > 1 && v3 is not null ? v3.Subcommands.FirstOrDefault(command => command.Name == words[1]) : null;
        if ((v3 is not null && v3.Name != "help" && v2Commands.All(command => command.Name != v3.Name))
            || (v2 is { Subcommands.Count: > 0 } && v2Leaf is null && v3Leaf is not null))
        {
            return (v2, IsV3: true);
        }

        return variable switch
        {
            "2" or "3" => (v2, variable == "3"),
            "" => (v2, flags.Exists(flag => IsV3Only(flag, v2Leaf ?? v2, [.. v3?.Flags ?? [], .. v3Leaf?.Flags ?? []]))),
            _ => throw new CommandException(V3Exit.Failure, $"unsupported API version: {variable}"),
        };
    }

    private bool IsV3Only(GivenFlag flag, Command? v2, IReadOnlyList<CommandFlag> v3Flags)
    {
        // netcdctl's v2 commands have --cacert, --cert and --key before the command; those of etcdctl do not.
        var extra = v3Root.Name == "netcdctl" && flag.IsBeforeCommand ? GlobalFlags.Extra : [];
        return new ParsedFlags([.. GlobalFlags.All, .. extra, .. v2?.Flags ?? [], .. v2?.ExtraFlags ?? []]).Find(flag.Name) is null
            && new ParsedFlags([.. v3Root.Flags, .. v3Flags]).Find(flag.IsShort ? flag.Name[..1] : flag.Name) is not null;
    }

    /// <summary>Separates the flags from the other words. Skips the values of global flags.</summary>
    private (List<string> Words, List<GivenFlag> Flags) Split(IReadOnlyList<string> arguments)
    {
        var known = new ParsedFlags([.. GlobalFlags.All, .. GlobalFlags.Extra, .. v3Root.Flags]);

        // The flags of a v3 command may precede it: etcdctl --data-dir DIR snapshot restore FILE.
        var leading = new ParsedFlags(
            [.. v3Root.Subcommands.SelectMany(command => command.Subcommands.Prepend(command)).SelectMany(command => command.Flags)]);
        var (words, flags) = (new List<string>(), new List<GivenFlag>());
        for (var index = 0; index < arguments.Count && (arguments[index] != "--" || words.Count == 0); index++)
        {
            var word = arguments[index];
            if (word is not ['-', _, ..])
            {
                words.Add(word);
            }
            else if (word.TrimStart('-').Split('=', count: 2) is [{ Length: > 0 } name, ..] parts)
            {
                flags.Add(new GivenFlag(name, IsShort: word[1] != '-', IsBeforeCommand: words.Count == 0));
                var flag = known.Find(name) ?? (words.Count == 0 ? leading.Find(name) : null);
                index += parts.Length == 1 && flag is { Kind: not FlagKind.Switch } ? 1 : 0;
            }
        }

        return (words, flags);
    }

    private sealed record GivenFlag(string Name, bool IsShort, bool IsBeforeCommand);
}
