using System.Globalization;
using System.Text;
using Netcd.Configuration.Files;
using Netcd.Flags;
using Netcd.Host.Ports;

namespace Netcd.Configuration;

/// <summary>Formats the effective settings as an equivalent configuration file, with the source of each value.</summary>
internal static class SettingsText
{
    private const int CommentColumn = 60;

    /// <summary>etcd expects a list for these flags, and a scalar for all others.</summary>
    private static readonly Flag[] ListFlags = [EtcdFlags.LogOutputs, TlsFlags.CipherSuites];

    /// <summary>Deprecated aliases. Their values are shown under the current names.</summary>
    private static readonly Flag?[] DeprecatedAliases = [.. EtcdFlags.All.Select(flag => flag.DeprecatedAlias)];

    public static string Format(FlagValues flags, NetcdSettings settings)
    {
        var text = new StringBuilder();
        var section = "";
        foreach (var key in ConfigFileKey.All.Where(key => key.Flag.Help.Length > 0 && !DeprecatedAliases.Contains(key.Flag)))
        {
            if (key.Section != section)
            {
                section = key.Section;
                text.Append(section).Append(":\n");
            }

            var indentation = section.Length > 0 ? "  " : "";
            var comment = !flags.IsSet(key.Flag) && ActsByBeingGiven(key.Flag, settings) ? "# " : "";
            text.Append($"{indentation}{comment}{key.Name}: {ToYaml(key.Flag, ValueOf(key.Flag, flags, settings))}".PadRight(CommentColumn))
                .Append(" # ").Append(flags.OriginOf(key.Flag) ?? "default").Append('\n');
        }

        return text.ToString();
    }

    /// <summary>Whether writing down a flag's default would change something. Such a default is printed as a comment.</summary>
    private static bool ActsByBeingGiven(Flag flag, NetcdSettings settings) =>
        flag == EtcdFlags.MaxWals || flag == EtcdFlags.Rejoin || flag == V3Flags.TokenTtl
        || (flag == EtcdFlags.EnableV2 && settings.ServesV2)
        || (flag == EtcdFlags.InitialCluster && settings.Discovery.IsEnabled)
        || (settings.Pod is not null && StatefulSetFlags.Excluded.Contains(flag));

    private static string ValueOf(Flag flag, FlagValues flags, NetcdSettings settings) =>
        flag.IsSecret && flags.TextOf(flag).Length > 0 ? "***"
        : flag == EtcdFlags.EnableV2 ? settings.ServesV2 ? "true" : "false"
        : flag == EtcdFlags.DataDir ? settings.DataDir
        : flag == EtcdFlags.InitialCluster && !settings.Discovery.IsEnabled ? settings.InitialCluster
        : flag == V3Flags.Enable ? V3Flags.IsEnabled(flags) ? "true" : "false"
        : flag == EtcdFlags.SnapshotCount ? settings.Member.SnapshotCount.ToString(CultureInfo.InvariantCulture)
        : flags.TextOf(flag);

    private static string ToYaml(Flag flag, string value) =>
        flag is Flag<bool> or Flag<int> or Flag<ulong> && !flag.IsCheckedLate ? value
        : ListFlags.Contains(flag) ? $"[{string.Join(", ", value.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(Quoted))}]"
        : Quoted(value);

    private static string Quoted(string value)
    {
        var redacted = UrlPassword.Mask(value);
        return StrayText.Sanitize(redacted) == redacted
            ? $"'{redacted.Replace("'", "''", StringComparison.Ordinal)}'"
            : $"\"{StrayText.Sanitize(
                redacted.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal))}\"";
    }
}
