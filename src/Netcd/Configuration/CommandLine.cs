using System.Net;
using Microsoft.Extensions.Logging;
using Netcd.Flags;
using Netcd.Proxying;
using Netcd.Raft;
using Netcd.Rejoining;

namespace Netcd.Configuration;

/// <summary>The action requested by the process's arguments and environment.</summary>
internal closed record CommandLine
{
    /// <summary>Print the help text and exit with code 0.</summary>
    public sealed record ShowHelp : CommandLine;

    /// <summary>Print the version and exit with code 0.</summary>
    public sealed record ShowVersion : CommandLine;

    /// <summary>Exit with an error. As in etcd, the code is 2 if the flags cannot be parsed, otherwise 1.</summary>
    /// <param name="Syntax">Flag parse errors, in Go's wording.</param>
    /// <param name="Problems">All other errors.</param>
    public sealed record Invalid(IReadOnlyList<string> Syntax, IReadOnlyList<string> Problems) : CommandLine
    {
        public int ExitCode => Syntax.Count > 0 ? 2 : 1;
    }

    /// <summary>Print the server's settings with its warnings and errors about them.</summary>
    /// <param name="Text">The settings, each with its source.</param>
    /// <param name="Outcome">The result of the same arguments without the <c>config</c> command.</param>
    public sealed record ShowSettings(string Text, CommandLine Outcome) : CommandLine;

    /// <summary>Report whether netcd can replace the etcd that has these flags.</summary>
    /// <param name="Flags">The flags.</param>
    /// <param name="Settings">The settings, with defaults for invalid flags.</param>
    /// <param name="Notes">What a server would log about them.</param>
    /// <param name="Outcome">The result of the same arguments without the <c>check</c> command.</param>
    public sealed record CheckMember(FlagValues Flags, NetcdSettings Settings, IReadOnlyList<StartupNote> Notes, CommandLine Outcome)
        : CommandLine;

    /// <summary>Run a server.</summary>
    public sealed record RunServer(NetcdSettings Settings, IReadOnlyList<StartupNote> Notes) : CommandLine;

    /// <param name="arguments">The process's arguments.</param>
    /// <param name="variables">Its environment variables.</param>
    /// <param name="memberExists">Whether the data directory of the given settings already holds a member.</param>
    /// <param name="listRouteAddresses">Lists this machine's addresses on its default routes. Null stands for none.</param>
    /// <param name="package">The release of etcd that this drop-in package replaces; null in netcd's own packages.</param>
    public static CommandLine Read(
        IReadOnlyList<string> arguments,
        IReadOnlyDictionary<string, string> variables,
        Predicate<NetcdSettings> memberExists,
        Func<IReadOnlyList<IPAddress>>? listRouteAddresses = null,
        ReportedVersion? package = null)
    {
        var command = arguments is ["config" or "check", ..] ? arguments[0] : null;
        var parsed = new FlagSet(EtcdFlags.All).Parse(command is null ? arguments : [.. arguments.Skip(1)]);
        if (parsed.HelpRequested)
        {
            return new ShowHelp();
        }

        var environment = EnvironmentReader.Read(EtcdFlags.All, parsed, variables);
        if (parsed.Problems.Count == 0 && AsksForVersion(parsed, variables))
        {
            return new ShowVersion();
        }

        var given = ResolvedFlags.Resolve(parsed, environment);
        if (package is not null)
        {
            given = given with { Flags = given.Flags.WithDefaults(new PackageDefaults(given.Flags, package)) };
        }

        var settings = NetcdSettings.From(given.Flags);
        var exists = memberExists(settings);
        if (!exists && ProxyClusterFile.ShouldRunAsProxy(settings.DataDir, settings.Proxy.IsRequested))
        {
            settings = settings.AsProxy();
        }

        var routeUrls = listRouteAddresses is null ? [] : DefaultRouteUrl.List(given.Flags, settings, listRouteAddresses);
        var defaultPeerUrls = DefaultRouteUrl.ListDefaults(routeUrls, given.Flags, settings);
        if (DefaultRouteUrl.Find(routeUrls, given.Flags, settings, exists) is { } route)
        {
            given = given with { Flags = given.Flags.OverriddenBy(route), Notes = [.. given.Notes, route.Note] };
            settings = NetcdSettings.From(given.Flags);
        }

        settings = settings with { Member = settings.Member with { DefaultPeerUrls = defaultPeerUrls } };
        if (!exists)
        {
            var missed = MissedMemberCheck.Problems(new FlagValues(parsed, environment), settings, memberExists);
            given = given with { Problems = [.. given.Problems, .. missed] };
        }

        if (exists && TlsSettingsValidator.FindProblemOfUnusedFiles(settings, TimeProvider.System.GetUtcNow()) is { } unused)
        {
            given = given with { Warnings = [.. given.Warnings, $"{unused}; no URL for clients is https, so their TLS files are ignored"] };
            settings = settings with { ClientTls = settings.ClientTls.WithoutFiles() };
        }

        string[] lost =
        [
            .. settings.RunsAsProxy ? [] : given.LostProtections, .. AccessFlags.BitnamiProtections(variables, given.Flags, settings),
            .. TlsSettingsValidator.LostProtections(settings),
        ];
        given = given with { Notes = [.. given.Notes, .. lost.Select(static protection => new StartupNote(LogLevel.Warning, protection))] };
        settings = settings with { Member = settings.Member with { LostProtections = [.. lost] } };
        var outcome = Check(parsed, given, settings, exists);
        return command switch
        {
            "config" => new ShowSettings(SettingsText.Format(given.Flags, settings), outcome),
            "check" => new CheckMember(
                given.Flags, settings, (outcome as RunServer)?.Notes ?? [.. given.Notes, .. IgnoredFlags(given.Flags)], outcome),
            _ => outcome,
        };
    }

    /// <summary>Only a variable that is true counts as the flag. Scripts keep the release to download in it.</summary>
    private static bool AsksForVersion(ParsedArguments parsed, IReadOnlyDictionary<string, string> variables)
    {
        var text = parsed.Values.GetValueOrDefault(EtcdFlags.Version) ?? variables.GetValueOrDefault(EtcdFlags.Version.VariableName, "");
        return FlagReaders.Boolean(text, out var isOn, out _) && isOn;
    }

    private static CommandLine Check(ParsedArguments parsed, ResolvedFlags given, NetcdSettings settings, bool memberExists)
    {
        var flags = given.Flags;
        string[] problems =
        [
            .. PositionalProblem(parsed), .. given.Problems, .. SettingsValidator.FlagProblems(flags, settings),
            .. StrayCharacterCheck.Problems(flags, memberExists),
            .. TlsSettingsValidator.Problems(settings, TimeProvider.System.GetUtcNow()),
            .. parsed.Positional.Count == 0 && given.IsComplete ? CombinationProblems(flags, settings, memberExists) : [],
        ];
        return parsed.Problems.Count + problems.Length > 0
            ? new Invalid(parsed.Problems, [.. problems, .. given.Warnings])
            : new RunServer(settings, [
                .. given.Notes, .. given.Warnings.Select(oddity => new StartupNote(LogLevel.Warning, oddity)),
                .. IgnoredFlags(flags), .. StrayCharacterCheck.Notes(flags, memberExists),
                .. ClusterFlagWarnings.All(flags, settings, memberExists), .. ProxyFlags.Notes(flags, settings),
                .. TlsSettingsValidator.Notes(settings),
                .. AccessFlags.Notes(flags, settings), .. LogFlags.Notes(flags), .. V3DiscoveryFlags.Notes(flags),
                .. BackupFlags.Notes(flags), .. PasswordFileNotes(settings)]);
    }

    /// <summary>A pod has no other users, and reads its secrets through a group, on a volume that it cannot change.</summary>
    private static IEnumerable<StartupNote> PasswordFileNotes(NetcdSettings settings) => settings.Pod is not null ? [] :
    [
        .. LoginFile.Notes(settings.NameOf(EtcdFlags.RejoinLoginFile), settings.RejoinLoginFile),
        .. LoginFile.Notes(settings.NameOf(EtcdFlags.RootPasswordFile), settings.RootPasswordFile),
    ];

    /// <summary>
    /// Checks combinations of flags. Skipped after a positional argument, which stops parsing and leaves later flags unknown.
    /// </summary>
    private static IEnumerable<string> CombinationProblems(
        FlagValues flags, NetcdSettings settings, bool memberExists)
    {
        var startsCluster = EtcdFlags.BootstrapFlags.All(flags.IsValid) && !memberExists;
        return
        [
            .. SettingsValidator.CombinationProblems(flags, settings),
            .. BackupFlags.Problems(flags),
            .. settings.RunsAsProxy ? ProxyFlags.Problems(flags, settings)
                : startsCluster ? SettingsValidator.NewClusterProblems(settings) : [],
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
        .. UnsupportedEtcdFlags.NoLongerSupported.Where(flags.IsSet).Select(flag => new StartupNote(
            LogLevel.Warning, $"flag \"-{flag.Name}\" is no longer supported - ignoring.")),
        .. WithoutEffect(UnsupportedEtcdFlags.IgnoredWithWarning, LogLevel.Warning, flags),
        .. WithoutEffect(UnsupportedEtcdFlags.WithoutEffect, LogLevel.Information, flags),
        .. ShortHistory(flags),
        .. V3Flags.Warnings(flags).Select(static warning => new StartupNote(LogLevel.Warning, warning)),
        .. WithoutEffect(V3Flags.WithoutEffect(flags), LogLevel.Information, flags),
    ];

    private static IEnumerable<StartupNote> ShortHistory(FlagValues flags)
    {
        const int EventsMin = 1000; // Snapshots hold this many.
        if (flags.Get(EtcdFlags.WatchHistory) < EventsMin)
        {
            yield return new(
                LogLevel.Warning,
                $"{flags.NameOf(EtcdFlags.WatchHistory)} is too low to have an effect: {EventsMin} events are always kept");
        }
    }

    private static IEnumerable<StartupNote> WithoutEffect(
        IReadOnlyDictionary<Flag, string> reasons, LogLevel level, FlagValues flags) =>
        from flag in reasons.Keys
        where UnsupportedEtcdFlags.IsNonDefault(flag, flags)
        select new StartupNote(
            level, $"flag \"{flags.NameOf(flag)}\" has no effect in netcd - ignoring ({reasons[flag]}).")
        {
            IsAboutIgnoredFlag = true,
        };
}
