using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Dispatch;

/// <summary>Decides whether a command line is for the v2 or the v3 command table, by the rule of <see cref="ApiChoice"/>.</summary>
internal sealed class ApiSelector(IReadOnlyList<Command> v2Commands, Command v3Root)
{
    /// <summary>
    /// A script for etcdctl means v3, whatever the cluster contains. Only a container's health check still asks, since its member may
    /// serve no v3.
    /// </summary>
    private bool IsEtcdctl => v3Root.Name == "etcdctl";

    /// <exception cref="CommandException">The API is invalid, cannot run the line, or cannot be told from the cluster.</exception>
    public async Task<Selection> SelectAsync(
        IReadOnlyList<string> arguments, Terminal console, IReadOnlyDictionary<string, string> variables)
    {
        var (words, flags) = Split(arguments);
        var isHelp = words is ["help" or "h", ..] || flags.Exists(static flag => flag.Name is "help" or "h");
        words = words is ["help" or "h", ..] ? words[1..] : words;
        var v2 = words is [var first, ..] ? v2Commands.FirstOrDefault(command => command.Name == first) : null;
        var v3 = words.Count > 0 ? CommandPath.FindSubcommand(v3Root, words[0]) : null;
        var v2Leaf = words is [_, var second, ..] ? v2?.Subcommands.FirstOrDefault(command => command.Name == second) : null;
        var isShared = v2 is not null && v3?.Name == v2.Name;
        if (!isShared && v2 is { IsEtcdctlCommand: false } && !(v2Leaf ?? v2).Flags.Contains(ApiChoice.Flag))
        {
            return new(v2, IsV3: false, arguments, Named: null); // It works on both APIs at once, or on neither.
        }

        var apiFlags = flags.FindAll(static flag => flag.Name == ApiChoice.Flag.Name && !flag.IsShort);
        EtcdApi? named = apiFlags is [.., var last] ? ApiChoice.Parse(last.Value ?? "") : null;
        arguments = [.. arguments.Where((_, index) => !apiFlags.Exists(flag => flag.First <= index && index <= flag.Last))];
        if (!isShared && v2 is { IsEtcdctlCommand: false })
        {
            return new(v2, IsV3: false, arguments, named); // It chooses by itself.
        }

        var line = new Line(words, [.. flags.Except(apiFlags)], v2, v2Leaf, v3);
        var only = FindOnlyApi(line);
        if (named is not null && only is not null && named != only)
        {
            throw CommandException.Error(
                ExitCode.BadArguments, $"only the v{(int)only} API can run this command line, so leave out --api {(int)named}");
        }

        var call = InvocationOf(line, console, variables);
        var question = new ClusterQuestion(call, words);
        var isAboutProgram = words is [] && !IsEtcdctl && flags.Exists(static flag => flag.Name is "version" or "v");
        var known = isAboutProgram ? EtcdApi.V2 : only ?? named ?? ApiChoice.OfVariable(variables) ?? FindApiOfSyntax(line)
            ?? (v2 is null or { Name: "completion" } ? words is [] && IsEtcdctl ? EtcdApi.V3 : EtcdApi.V2
                : isHelp || words is [not "ls"] || (IsEtcdctl ? words[0] != "endpoint" : HasMistake(line)) ? EtcdApi.V3
                : null);
        if (known is { } api)
        {
            var selected = new Selection(v2, api == EtcdApi.V3, arguments, named);

            // A flag that only v3 has may name another cluster than the one that the question would reach.
            var isAskable = !IsEtcdctl
                && line.Flags.TrueForAll(flag => !IsIn(v3Root.Flags, flag) || call.Global.Find(flag.Name) is not null);
            return !isAskable ? selected : selected with { OnNothingFound = () => question.NoteOtherApiAsync(api) };
        }

        var (chosen, start) = await question.ChooseAsync(isPlainWatch: words is ["watch", _] && !arguments.Contains("--"));
        return new(v2, chosen == EtcdApi.V3, [.. arguments, .. start], named);
    }

    private static Invocation InvocationOf(Line line, Terminal console, IReadOnlyDictionary<string, string> variables)
    {
        var global =
            new ParsedFlags([.. GlobalFlags.All, .. GlobalFlags.Extra]) { Aliases = FlagAliases.OfOwnCommands, IsOwnGrammar = true };
        foreach (var given in line.Flags)
        {
            if (global.Find(given.Name) is { } flag)
            {
                global.Set(flag, given.Name, given.Value ?? "true"); // The command reports an invalid value.
            }
        }

        return new Invocation(new ParsedFlags([]), global, console, variables);
    }

    /// <summary>Whether neither API has its subcommand or one of its flags. That is reported without a cluster.</summary>
    private bool HasMistake(Line line) =>
        (line is { V2.Subcommands.Count: > 0, V2Leaf: null } && CommandPath.FindSubcommand(line.V3!, line.Words[1]) is null)
        || line.Flags.Exists(flag => !IsOfV2(flag, line) && !IsIn([.. v3Root.Flags, .. V3GlobalFlags.Extra, .. line.V3Flags], flag));

    private static bool IsIn(IReadOnlyList<CommandFlag> v3Flags, GivenFlag flag) =>
        new ParsedFlags(v3Flags).Find(flag.IsShort ? flag.Name[..1] : flag.Name) is not null;

    /// <summary>Returns the API that alone has the command, or one of its flags.</summary>
    private EtcdApi? FindOnlyApi(Line line)
    {
        var (v2, v3) = (line.V2, line.V3);
        if (v2 is not null && v3?.Name != v2.Name)
        {
            return EtcdApi.V2;
        }

        // An abbreviation of a shared command is no command in v2, and must not run against v3 unasked.
        if ((v3 is not null && v3.Name != "help" && v2Commands.All(command => command.Name != v3.Name))
            || (v2 is { Subcommands.Count: > 0 } && line.V2Leaf is null && line.V3Leaf is not null))
        {
            return EtcdApi.V3;
        }

        if (v2 is null or { Name: "completion" } || v3 is null)
        {
            return null;
        }

        var fitsV2 = !line.Flags.Exists(flag => !IsOfV2(flag, line) && IsIn(line.V3Flags, flag));
        var fitsV3 = !line.Flags.Exists(flag => IsV2Only(flag, line))
            && (line.V2Leaf is null || CommandPath.FindSubcommand(v3, line.V2Leaf.Name) is not null);
        return fitsV3 && !fitsV2 ? EtcdApi.V3 : fitsV2 && !fitsV3 && !HasGlobalFlagOfV3(line) ? EtcdApi.V2 : null;
    }

    /// <summary>Returns the API whose way of writing the line has. With the other one named, that is a mistake, as in etcdctl.</summary>
    private EtcdApi? FindApiOfSyntax(Line line) =>
        HasGlobalFlagOfV3(line) || line.Flags.Exists(flag => !IsOfV2(flag, line) && IsIn(line.V3Flags, flag)) ? EtcdApi.V3
        : line.Words is ["member", "add" or "update", _, _] || line.Flags.Exists(flag => IsV2Only(flag, line)) ? EtcdApi.V2
        : line.Words is ["get", ..] && line.Flags.Exists(static flag =>
            flag.Name is "backup-url" or "at" or "revision" or "v2-index" or "kept" or "history") ? EtcdApi.V3
        : null;

    private bool HasGlobalFlagOfV3(Line line) => line.Flags.Exists(flag => !IsOfV2(flag, line) && IsIn(v3Root.Flags, flag));

    private bool IsOfV2(GivenFlag flag, Line line)
    {
        // netcdctl's v2 commands have --cacert, --cert and --key before the command; those of etcdctl do not.
        var extra = v3Root.Name == "netcdctl" && flag.IsBeforeCommand ? GlobalFlags.Extra : [];
        var v2 = line.V2Leaf ?? line.V2;
        return new ParsedFlags([.. GlobalFlags.All, .. extra, .. v2?.Flags ?? [], .. v2?.ExtraFlags ?? []]).Find(flag.Name) is not null;
    }

    /// <summary>The v3 commands accept most of v2's global flags under their old names, but not the format <c>extended</c>.</summary>
    private bool IsV2Only(GivenFlag flag, Line line) =>
        flag is { Name: "output" or "o", Value: "extended" } or { Name: "version" or "v", IsBeforeCommand: true }
        || (IsOfV2(flag, line) && !FlagAliases.OfV3Commands.ContainsKey(flag.Name)
            && new ParsedFlags([.. v3Root.Flags, .. V3GlobalFlags.Extra, .. line.V3Flags, .. line.V3Leaf?.ExtraFlags ?? []])
                .Find(flag.Name) is null);

    /// <summary>Separates the flags from the other words. Skips the values of global flags.</summary>
    private (List<string> Words, List<GivenFlag> Flags) Split(IReadOnlyList<string> arguments)
    {
        var known = new ParsedFlags([.. GlobalFlags.All, .. GlobalFlags.Extra, .. v3Root.Flags, ApiChoice.Flag]);

        // The flags of a v3 command may precede it: etcdctl --data-dir DIR snapshot restore FILE.
        var leading = new ParsedFlags(
            [.. v3Root.Subcommands.SelectMany(command => command.Subcommands.Prepend(command)).SelectMany(command => command.Flags)]);
        var (words, flags) = (new List<string>(), new List<GivenFlag>());
        for (var index = 0; index < arguments.Count && (arguments[index] != "--" || words.Count == 0); index++)
        {
            var (word, first) = (arguments[index], index);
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
                flags.Add(new GivenFlag(name, value, IsShort: word[1] != '-', IsBeforeCommand: words.Count == 0, first, Last: index));
            }
        }

        return (words, flags);
    }

    /// <param name="V2Command">The command of the v2 table that the line names.</param>
    /// <param name="IsV3">Whether the v3 table runs the line.</param>
    /// <param name="Arguments">The line without <c>--api</c>.</param>
    /// <param name="Named">The value of <c>--api</c>.</param>
    public sealed record Selection(Command? V2Command, bool IsV3, IReadOnlyList<string> Arguments, EtcdApi? Named)
    {
        /// <inheritdoc cref="Invocation.OnNothingFound"/>
        public Func<Task> OnNothingFound { get; init; } = static () => Task.CompletedTask;
    }

    private sealed record GivenFlag(string Name, string? Value, bool IsShort, bool IsBeforeCommand, int First, int Last);

    /// <summary>A command line, and what its words name in each table.</summary>
    private sealed record Line(List<string> Words, List<GivenFlag> Flags, Command? V2, Command? V2Leaf, Command? V3)
    {
        public Command? V3Leaf => Words is [_, var second, ..] ? V3?.Subcommands.FirstOrDefault(command => command.Name == second) : null;

        /// <summary>Those of the command and of its group, without the global ones.</summary>
        public CommandFlag[] V3Flags => [.. V3?.Flags ?? [], .. V3?.ExtraFlags ?? [], .. V3Leaf?.Flags ?? []];
    }
}
