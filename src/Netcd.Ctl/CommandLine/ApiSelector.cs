using Netcd.Ctl.Connections;

namespace Netcd.Ctl.CommandLine;

/// <summary>Decides whether a command line is for the v2 or the v3 command table.</summary>
/// <remarks>
/// A command that only one table has always runs. For the others <c>ETCDCTL_API</c> decides, except that a line which only v2 can run
/// is always v2's. Without the variable they are v2's, unless a flag is given that only v3 has.
/// </remarks>
internal sealed class ApiSelector(IReadOnlyList<Command> v2Commands, Command v3Root)
{
    private static readonly string[] V3CertificateVariables = ["ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY"];

    /// <summary>Returns the v2 command that the line names, whether the v3 table runs the line, and what to say if v2's does.</summary>
    /// <remarks>With a notice, v3 is only a guess, and a <see cref="V2MeantException"/> leaves the line to v2.</remarks>
    /// <exception cref="CommandException">The variable decides, and is invalid.</exception>
    public (Command? V2Command, bool IsV3, V2Notice? Notice) Select(
        IReadOnlyList<string> arguments, IReadOnlyDictionary<string, string> variables)
    {
        var (words, flags) = Split(arguments);
        words = words is ["help" or "h", ..] ? words[1..] : words;
        var v2 = words is [var first, ..] ? v2Commands.FirstOrDefault(command => command.Name == first) : null;
        var v3 = words.Count > 0 ? CommandPath.FindSubcommand(v3Root, words[0]) : null;
        if (v2 is not null && v3?.Name != v2.Name)
        {
            return (v2, IsV3: false, Notice: null);
        }

        // An abbreviation of a shared command is no command in v2, and must not run against v3 unasked.
        var v2Leaf = words is [_, var second, ..] ? v2?.Subcommands.FirstOrDefault(command => command.Name == second) : null;
        var v3Leaf = words.Count > 1 && v3 is not null ? v3.Subcommands.FirstOrDefault(command => command.Name == words[1]) : null;
        if ((v3 is not null && v3.Name != "help" && v2Commands.All(command => command.Name != v3.Name))
            || (v2 is { Subcommands.Count: > 0 } && v2Leaf is null && v3Leaf is not null))
        {
            return (v2, IsV3: true, Notice: null);
        }

        CommandFlag[] v3Flags = [.. v3Root.Flags, .. v3?.Flags ?? [], .. v3Leaf?.Flags ?? []];
        var hasV3Flag = flags.Exists(flag => !IsOfV2(flag, v2Leaf ?? v2) && IsIn(v3Flags, flag));
        var v2Flag = flags.Find(flag => IsV2Only(flag, v2Leaf ?? v2, [.. v3Flags, .. v3Leaf?.ExtraFlags ?? []]));
        var isV2Subcommand = v2Leaf is not null && v3 is not null && CommandPath.FindSubcommand(v3, v2Leaf.Name) is null;
        var usesCluster = v2 is { Name: not "completion" };
        switch (variables.GetValueOrDefault("ETCDCTL_API", ""))
        {
            case "2":
                return (v2, IsV3: false, Notice: null);
            case "3" when usesCluster && !hasV3Flag && (v2Flag is not null || isV2Subcommand):
                return (v2, IsV3: false, V2Notice.DespiteVariable(v2Flag?.Text ?? $"{words[0]} {words[1]}"));
            case "3":
                return (v2, IsV3: true, Notice: null);
            case "" when hasV3Flag || !usesCluster || v2Flag is not null || v3Root.Name != "etcdctl":
                return (v2, hasV3Flag, Notice: null);
            case "":
                // etcdctl itself defaults to v3, so whoever uses that name may mean it.
                return !isV2Subcommand && V3CertificateVariables.Any(name => variables.GetValueOrDefault(name, "").Length > 0)
                    ? (v2, IsV3: true, v2?.Name is "get" or "watch" or "member" ? V2Notice.OfDefault(yieldsToV3: false) : null)
                    : (v2, IsV3: false, V2Notice.OfDefault(yieldsToV3: !isV2Subcommand));
            case var other:
                throw new CommandException(V3Exit.Failure, $"unsupported API version: {other}");
        }
    }

    /// <summary>Returns whether the line is a read that has v2 only by default, and that v3 could run as it is.</summary>
    public bool MayFallBackToV3(IReadOnlyList<string> arguments, IReadOnlyDictionary<string, string> variables)
    {
        var (words, flags) = Split(arguments);
        if (v3Root.Name != "netcdctl" || variables.GetValueOrDefault("ETCDCTL_API", "").Length > 0
            || words is not (["get", _] or ["member", "list"]))
        {
            return false;
        }

        var v2 = v2Commands.First(command => command.Name == words[0]);
        return !flags.Exists(flag => IsV2Only(flag, v2, v3Root.Flags));
    }

    private static bool IsIn(IReadOnlyList<CommandFlag> v3Flags, GivenFlag flag) =>
        new ParsedFlags(v3Flags).Find(flag.IsShort ? flag.Name[..1] : flag.Name) is not null;

    private bool IsOfV2(GivenFlag flag, Command? v2)
    {
        // netcdctl's v2 commands have --cacert, --cert and --key before the command; those of etcdctl do not.
        var extra = v3Root.Name == "netcdctl" && flag.IsBeforeCommand ? GlobalFlags.Extra : [];
        return new ParsedFlags([.. GlobalFlags.All, .. extra, .. v2?.Flags ?? [], .. v2?.ExtraFlags ?? []]).Find(flag.Name) is not null;
    }

    /// <summary>The v3 commands accept most of v2's global flags under their old names, but not the format <c>extended</c>.</summary>
    private bool IsV2Only(GivenFlag flag, Command? v2, IReadOnlyList<CommandFlag> v3Flags) =>
        flag is { Name: "output" or "o", Value: "extended" }
        || (IsOfV2(flag, v2) && !FlagAliases.OfV3Commands.ContainsKey(flag.Name)
            && new ParsedFlags([.. v3Flags, .. V3GlobalFlags.Extra]).Find(flag.Name) is null);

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
                var flag = known.Find(name) ?? (words.Count == 0 ? leading.Find(name) : null);
                var value = parts.Length == 2 ? parts[1]
                    : flag is { Kind: not FlagKind.Switch } ? arguments.ElementAtOrDefault(++index)
                    : null;
                flags.Add(new GivenFlag(name, value, IsShort: word[1] != '-', IsBeforeCommand: words.Count == 0));
            }
        }

        return (words, flags);
    }

    private sealed record GivenFlag(string Name, string? Value, bool IsShort, bool IsBeforeCommand)
    {
        public string Text => $"{(IsShort ? "-" : "--")}{Name}{(Value == "extended" ? " extended" : "")}";
    }
}
