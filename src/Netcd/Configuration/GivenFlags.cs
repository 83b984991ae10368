using Microsoft.Extensions.Logging;
using Netcd.Configuration.Files;
using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>Everything that was said about flags: by arguments and variables or, if there is one, by a configuration file alone.</summary>
/// <param name="Flags">Their values.</param>
/// <param name="Problems">What of variables or the file cannot be used.</param>
/// <param name="Oddities">What etcd would ignore silently in the file; a hint on the cause where there are problems.</param>
/// <param name="Notes">Remarks on the flags, for the log.</param>
/// <param name="AreWhole">False if a part of the file could not be read.</param>
internal sealed record GivenFlags(
    FlagValues Flags,
    IReadOnlyList<string> Problems,
    IReadOnlyList<string> Oddities,
    IReadOnlyList<StartupNote> Notes,
    bool AreWhole)
{
    public static GivenFlags Of(ParsedArguments arguments, ParsedEnvironment environment)
    {
        var flags = new FlagValues(arguments, environment);
        if (flags.Get(EtcdFlags.ConfigFile) is not { Length: > 0 } path)
        {
            return new(flags, environment.Problems, Oddities: [], environment.Notes, AreWhole: true);
        }

        var file = ConfigFileReader.Read(path, flags.NameOf(EtcdFlags.ConfigFile));
        var fileFlags = new FlagValues(file);
        string[] problems = [.. file.Problems, .. file.Problems.Count == 0 ? AccessFlags.DroppedBy(fileFlags, path, flags) : []];
        return new(fileFlags, problems, file.Oddities, [.. NotesOn(path, arguments, environment)], file.IsWhole);
    }

    /// <summary>As in etcd 3.4, a file is not added to by flags and variables, but stands for all of them.</summary>
    private static IEnumerable<StartupNote> NotesOn(string path, ParsedArguments arguments, ParsedEnvironment environment) =>
    [
        new(
            LogLevel.Information,
            $"Loading server configuration from \"{StrayText.Shown(path)}\". Other configuration command line flags and "
                + "environment variables will be ignored if provided."),
        .. Ignored(arguments, LogLevel.Warning, path),
        .. Ignored(environment, LogLevel.Information, path),
    ];

    private static IEnumerable<StartupNote> Ignored(FlagSource source, LogLevel level, string path) =>
        from flag in source.Values.Keys
        where flag != EtcdFlags.ConfigFile
        select new StartupNote(
            level, $"{source.NameOf(flag)} is ignored, since the settings come from {StrayText.Shown(path)} "
                + $"(write {ConfigFileKey.TextFor(flag)} there)");
}
