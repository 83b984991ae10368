using Microsoft.Extensions.Logging;
using Netcd.Flags;
using Netcd.Proxying;
using Netcd.Rejoining;

namespace Netcd.Configuration;

/// <summary>What the arguments and the environment of the process ask for.</summary>
internal abstract record CommandLine
{
    private CommandLine()
    {
    }

    /// <summary>Print the help text and leave with exit code 0.</summary>
    public sealed record ShowHelp : CommandLine;

    /// <summary>Print the version and leave with exit code 0.</summary>
    public sealed record ShowVersion : CommandLine;

    /// <summary>Leave with an exit code: 2 if flags cannot be read, else 1, as etcd does.</summary>
    /// <param name="Syntax">Lines in Go's words about flags that cannot be read.</param>
    /// <param name="Problems">Everything else that is wrong.</param>
    public sealed record Refused(IReadOnlyList<string> Syntax, IReadOnlyList<string> Problems) : CommandLine
    {
        public int ExitCode => Syntax.Count > 0 ? 2 : 1;
    }

    /// <summary>Print the settings of a server and what it would say to them.</summary>
    /// <param name="Text">The settings, each with where it comes from.</param>
    /// <param name="Outcome">What the same words would do without the command.</param>
    public sealed record ShowSettings(string Text, CommandLine Outcome) : CommandLine;

    /// <summary>Run a server.</summary>
    public sealed record RunServer(NetcdSettings Settings, IReadOnlyList<StartupNote> Notes) : CommandLine;

    /// <param name="arguments">The arguments of the process.</param>
    /// <param name="variables">Its environment.</param>
    /// <param name="memberExists">Whether the data directory of these settings holds a member already.</param>
    public static CommandLine Read(
        IReadOnlyList<string> arguments,
        IReadOnlyDictionary<string, string> variables,
        Predicate<NetcdSettings> memberExists)
    {
        var showsSettings = arguments is ["config", ..];
        var parsed = new FlagSet(EtcdFlags.All).Parse(showsSettings ? [.. arguments.Skip(1)] : arguments);
        if (parsed.HelpIsWanted)
        {
            return new ShowHelp();
        }

        var environment = EnvironmentReader.Read(EtcdFlags.All, parsed, variables);
        if (parsed.Problems.Count == 0 && new FlagValues(parsed, environment).Get(EtcdFlags.Version))
        {
            return new ShowVersion();
        }

        var given = GivenFlags.Of(parsed, environment);
        var settings = NetcdSettings.From(given.Flags);
        var exists = memberExists(settings);
        if (!exists && ClusterFile.Decides(settings.DataDir, settings.Proxy.IsWanted))
        {
            settings = settings.AsProxy();
        }

        var outcome = Check(parsed, given, settings, exists);
        return showsSettings ? new ShowSettings(SettingsText.Of(given.Flags, settings), outcome) : outcome;
    }

    private static CommandLine Check(ParsedArguments parsed, GivenFlags given, NetcdSettings settings, bool memberExists)
    {
        var flags = given.Flags;
        string[] problems =
        [
            .. PositionalProblem(parsed), .. given.Problems, .. SettingsCheck.FlagProblems(flags, settings),
            .. TextCheck.Problems(flags, memberExists),
            .. TlsCheck.Problems(settings, TimeProvider.System.GetUtcNow()),
            .. parsed.Positional.Count == 0 && given.AreWhole ? RelationProblems(flags, settings, memberExists) : [],
        ];
        return parsed.Problems.Count + problems.Length > 0
            ? new Refused(parsed.Problems, [.. problems, .. given.Oddities])
            : new RunServer(settings, [
                .. given.Notes, .. given.Oddities.Select(oddity => new StartupNote(LogLevel.Warning, oddity)),
                .. IgnoredFlags(flags), .. TextCheck.Notes(flags, memberExists),
                .. ClusterNotes.All(flags, settings, memberExists), .. ProxyFlags.Notes(flags, settings), .. TlsCheck.Notes(settings),
                .. AccessFlags.Notes(flags, settings),
                .. LoginFile.Notes(settings.NameOf(EtcdFlags.RejoinLoginFile), settings.RejoinLoginFile)]);
    }

    /// <summary>A stray word ends the flags: what those after it would have said is not known, so these are left out.</summary>
    private static IEnumerable<string> RelationProblems(
        FlagValues flags, NetcdSettings settings, bool memberExists)
    {
        var startsCluster = EtcdFlags.DecidingNewCluster.All(flags.IsReadable) && !memberExists;
        return
        [
            .. SettingsCheck.RelationProblems(flags, settings),
            .. settings.RunsAsProxy ? ProxyFlags.Problems(flags, settings)
                : startsCluster ? SettingsCheck.NewClusterProblems(settings) : [],
        ];
    }

    private static IEnumerable<string> PositionalProblem(ParsedArguments parsed)
    {
        if (parsed.Positional.Count > 0)
        {
            var word = parsed.Positional[0];
            var isBoolean = FlagReaders.Boolean(word, out _, out _);
            yield return $"'{word}' is not a valid flag (" + (isBoolean
                ? "a boolean flag takes its value after '=', as in --debug=false)"
                : "remove it: only flags and their values are taken)");
        }
    }

    private static IEnumerable<StartupNote> IgnoredFlags(FlagValues flags) =>
    [
        .. OtherEtcdFlags.NoLongerSupported.Where(flags.IsSet).Select(flag => new StartupNote(
            LogLevel.Warning, $"flag \"-{flag.Name}\" is no longer supported - ignoring.")),
        .. WithoutEffect(OtherEtcdFlags.Missing, LogLevel.Warning, flags),
        .. WithoutEffect(OtherEtcdFlags.WithoutEffect, LogLevel.Information, flags),
        .. ShortHistory(flags),
        .. V3Flags.Warnings(flags).Select(static warning => new StartupNote(LogLevel.Warning, warning)),
        .. WithoutEffect(V3Flags.WithoutEffect(flags), LogLevel.Information, flags),
    ];

    private static IEnumerable<StartupNote> ShortHistory(FlagValues flags)
    {
        const int EventsMin = 1000; // Snapshots hold as many.
        if (flags.Get(EtcdFlags.WatchHistory) < EventsMin)
        {
            yield return new(
                LogLevel.Warning, $"{flags.NameOf(EtcdFlags.WatchHistory)} is too low to have an effect: {EventsMin} events are always remembered");
        }
    }

    private static IEnumerable<StartupNote> WithoutEffect(
        IReadOnlyDictionary<Flag, string> reasons, LogLevel level, FlagValues flags) =>
        from flag in reasons.Keys
        where OtherEtcdFlags.AsksForSomething(flag, flags)
        select new StartupNote(
            level, $"flag \"{flags.NameOf(flag)}\" has no effect in netcd - ignoring ({reasons[flag]}).");
}
