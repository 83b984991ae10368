using Microsoft.Extensions.Logging;
using Netcd.Configuration.Files;
using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>
/// The effective flag values: from the configuration file if there is one, otherwise from arguments and environment variables.
/// </summary>
/// <param name="Flags">The values.</param>
/// <param name="Problems">Errors in the variables or the file.</param>
/// <param name="Warnings">Warnings about what etcd silently ignores in the file. They may explain the errors.</param>
/// <param name="Notes">Messages about the flags, for the log.</param>
/// <param name="IsComplete">False if part of the file could not be read.</param>
internal sealed record ResolvedFlags(
    FlagValues Flags,
    IReadOnlyList<string> Problems,
    IReadOnlyList<string> Warnings,
    IReadOnlyList<StartupNote> Notes,
    bool IsComplete)
{
    /// <summary>The protections that were asked for and cannot take effect. They stop the start of a new cluster.</summary>
    public IReadOnlyList<string> LostProtections { get; init; } = [];

    public static ResolvedFlags Resolve(ParsedArguments arguments, ParsedEnvironment environment)
    {
        var flags = new FlagValues(arguments, environment);
        if (flags.Get(EtcdFlags.ConfigFile) is not { Length: > 0 } path)
        {
            return new ResolvedFlags(flags, environment.Problems, Warnings: [], environment.Notes, IsComplete: true)
                .WithFeatureGates(arguments, environment);
        }

        var file = ConfigFileReader.Read(path, flags.NameOf(EtcdFlags.ConfigFile));
        var fileFlags = new FlagValues(file);
        string[] problems = [.. file.Problems, .. file.Problems.Count == 0 ? AccessFlags.DroppedBy(fileFlags, path, flags) : []];
        return new ResolvedFlags(fileFlags, problems, file.Warnings, [.. ConfigFileNotes(path, arguments, environment)], file.IsComplete)
        {
            LostProtections = [.. AccessFlags.ProtectionsDroppedBy(fileFlags, path, flags)],
        }.WithFeatureGates(file);
    }

    private ResolvedFlags WithFeatureGates(params FlagSource[] sources)
    {
        var gates = new FeatureGateValues(Flags);
        return this with
        {
            Flags = new FlagValues([.. sources, gates]),
            Problems = [.. Problems, .. gates.Problems],
            Warnings = [.. Warnings, .. gates.Warnings],
        };
    }

    /// <summary>Lists the ignored flags and variables. As in etcd 3.4, a configuration file replaces all of them.</summary>
    private static IEnumerable<StartupNote> ConfigFileNotes(string path, ParsedArguments arguments, ParsedEnvironment environment) =>
    [
        new(
            LogLevel.Information,
            $"Loading server configuration from \"{StrayText.Sanitize(path)}\". Other configuration command line flags and "
                + "environment variables will be ignored if provided."),
        .. Ignored(arguments, LogLevel.Warning, path),
        .. Ignored(environment, LogLevel.Information, path),
    ];

    private static IEnumerable<StartupNote> Ignored(FlagSource source, LogLevel level, string path) =>
        from flag in source.Values.Keys
        where flag != EtcdFlags.ConfigFile
        select new StartupNote(
            level, $"{source.NameOf(flag)} is ignored, since the settings come from {StrayText.Sanitize(path)} "
                + $"(write {ConfigFileKey.TextFor(flag)} there)")
        {
            IsAboutIgnoredFlag = true,
        };
}
