using Microsoft.Extensions.Logging;
using Netcd.Configuration.Files;
using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>The flags that restrict access. None is ignored silently: each takes effect, fails startup, or logs a warning.</summary>
internal static class AccessFlags
{
    /// <summary><c>--cors</c> is none of them: its default is its strictest value.</summary>
    private static readonly Flag[] All =
    [
        .. Of(TlsFlags.Client), .. Of(TlsFlags.Peer), TlsFlags.CipherSuites, TlsFlags.MinVersion, TlsFlags.MaxVersion,
        EtcdFlags.HostWhitelist, EtcdFlags.EnableV2, V2Deprecation.Stage, V3Flags.Enable, V3Flags.Gateway,
    ];

    /// <summary>Finds restrictions that a configuration file would drop, since it replaces all flags and variables.</summary>
    public static IEnumerable<string> DroppedBy(FlagValues file, string path, FlagValues others) =>
        Dropped(IsChanged(BackupFlags.Url, file) ? [.. All, BackupFlags.KeyFile] : All, file, path, others);

    /// <summary>Finds the dropped protections that stop only a new cluster, since a member may have run without them.</summary>
    public static IEnumerable<string> ProtectionsDroppedBy(FlagValues file, string path, FlagValues others) =>
        Dropped([EtcdFlags.RootPasswordFile, BackupFlags.Url, EtcdFlags.AuditLog], file, path, others);

    /// <summary>Warns where netcd serves more than etcd would.</summary>
    public static IEnumerable<StartupNote> Notes(FlagValues flags, NetcdSettings settings)
    {
        if (settings is { ListenClientHttpUrls.Count: > 0, RunsAsProxy: false, V3: null })
        {
            yield return new(
                LogLevel.Warning, $"{flags.NameOf(EtcdFlags.ListenClientHttpUrls)} adds URLs, but does not take HTTP away from "
                    + $"{flags.NameOf(EtcdFlags.ListenClientUrls)} while the v3 API is off: they would serve nothing");
        }
    }

    /// <summary>Finds the protections that only the scripts of Bitnami's image would turn on.</summary>
    public static IEnumerable<string> BitnamiProtections(
        IReadOnlyDictionary<string, string> variables, FlagValues flags, NetcdSettings settings)
    {
        const string Variable = "ETCD_ROOT_PASSWORD";
        if (variables.GetValueOrDefault(Variable, "").Length > 0 && settings is { RootPasswordFile.Length: 0, RunsAsProxy: false })
        {
            yield return $"{Variable} does not turn authentication on: only the scripts of Bitnami's image read it. Unless "
                + "authentication is already on, anybody can read and write all keys (put the password in a file, and give "
                + $"{EtcdFlags.RootPasswordFile} or {EtcdFlags.RootPasswordFile.VariableName})";
        }

        foreach (var flag in (Flag[])[.. Of(TlsFlags.Client), .. Of(TlsFlags.Peer)])
        {
            var name = flag.VariableName.Insert("ETCD_".Length, "CFG_");
            if (variables.GetValueOrDefault(name, "") is { Length: > 0 } text
                && (flag is not Flag<bool> isOn || isOn.Read(text) || text.Equals("yes", StringComparison.OrdinalIgnoreCase))
                && !IsChanged(flag, flags) && !IsCoveredBy(flags, flag))
            {
                yield return $"{name} does not restrict access: only the scripts of Bitnami's image read it (give {flag} or "
                    + $"{flag.VariableName}, or remove it)";
            }
        }
    }

    private static IEnumerable<string> Dropped(Flag[] flags, FlagValues file, string path, FlagValues others) =>
        from flag in flags
        where IsChanged(flag, others) && !IsChanged(flag, file) && !IsCoveredBy(file, flag)
        select $"{others.NameOf(flag)} {(All.Contains(flag) ? "restricts access" : "protects the data")}, but would be ignored, since the "
            + $"settings come from {StrayText.Sanitize(path)} (write {ConfigFileKey.TextFor(flag)} there, or remove it)";

    private static Flag[] Of(TlsFlags side) =>
        [side.ClientCertAuth, side.TrustedCaFile, side.CaFile, side.CrlFile, side.AllowedHostname, side.AllowedCommonName];

    /// <summary>A CA in the file already makes client certificates mandatory.</summary>
    private static bool IsCoveredBy(FlagValues file, Flag flag) => new[] { TlsFlags.Client, TlsFlags.Peer }.Any(
        side => flag == side.ClientCertAuth && (IsChanged(side.TrustedCaFile, file) || IsChanged(side.CaFile, file)));

    private static bool IsChanged(Flag flag, FlagValues flags) => UnsupportedEtcdFlags.IsNonDefault(flag, flags);
}
