using Microsoft.Extensions.Logging;
using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>
/// Finds stray carriage returns, quotes and spaces in names, paths and other text flags. They would make a member start with an empty
/// directory, or in a cluster of its own.
/// </summary>
internal static class StrayCharacterCheck
{
    /// <summary>Flags that are checked elsewhere: their values are split and trimmed, or name files whose absence is reported.</summary>
    private static readonly Flag[] CheckedElsewhere =
    [
        EtcdFlags.ConfigFile, EtcdFlags.InitialCluster, EtcdFlags.RejoinLoginFile, EtcdFlags.LogPackageLevels, TlsFlags.CipherSuites,
        V3DiscoveryFlags.Password, LogFlags.RotationConfig,
        .. new[] { TlsFlags.Client, TlsFlags.Peer }.SelectMany(
            side => new[]
            {
                side.CertFile, side.KeyFile, side.ClientCertFile, side.ClientKeyFile, side.TrustedCaFile, side.CaFile, side.CrlFile,
            }),
    ];

    /// <summary>Returns errors for values that are not in use yet. They prevent a new member from being created.</summary>
    public static IEnumerable<string> Problems(FlagValues flags, bool memberExists) =>
        FindAll(flags).Where(found => !IsInUse(found.Flag, flags, memberExists))
            .Select(found => $"{flags.NameOf(found.Flag)}: {found.Stray}");

    /// <summary>Returns warnings for values that an existing member or file already uses. Those values are kept.</summary>
    public static IEnumerable<StartupNote> Notes(FlagValues flags, bool memberExists) =>
        FindAll(flags).Where(found => IsInUse(found.Flag, flags, memberExists))
            .Select(found => new StartupNote(
                LogLevel.Warning, $"{flags.NameOf(found.Flag)}: {found.Stray.Cause}; it is used as it is, since it was before"));

    private static IEnumerable<StrayFinding> FindAll(FlagValues flags) =>
        from flag in EtcdFlags.Sections.SelectMany(section => section.Flags)
        where flag is Flag<string> or { IsCheckedLate: true } && !CheckedElsewhere.Contains(flag)
        let stray = StrayText.Detect(flags.TextOf(flag))
        where stray is not null
        select new StrayFinding(flag, stray);

    private static bool IsInUse(Flag flag, FlagValues flags, bool memberExists) =>
        flag == EtcdFlags.AuditLog ? File.Exists(flags.TextOf(flag)) : memberExists;

    private sealed record StrayFinding(Flag Flag, StrayText Stray);
}
