using System.Globalization;
using System.Text;
using Netcd.Configuration.Files;
using Netcd.Flags;
using Netcd.Host.Ports;

namespace Netcd.Configuration;

/// <summary>The settings in effect, with where each comes from, in the form of a configuration file that says the same.</summary>
internal static class SettingsText
{
    private const int CommentColumn = 60;

    /// <summary>Etcd takes a list for these, and text for all others.</summary>
    private static readonly Flag[] Lists = [EtcdFlags.LogOutputs, TlsFlags.CipherSuites];

    /// <summary>What they say is shown under the later names.</summary>
    private static readonly Flag?[] Former = [.. EtcdFlags.All.Select(flag => flag.Former)];

    public static string Of(FlagValues flags, NetcdSettings settings)
    {
        var text = new StringBuilder();
        var section = "";
        foreach (var key in ConfigFileKey.All.Where(key => key.Flag.Help.Length > 0 && !Former.Contains(key.Flag)))
        {
            if (key.Section != section)
            {
                section = key.Section;
                text.Append(section).Append(":\n");
            }

            var indentation = section.Length > 0 ? "  " : "";
            text.Append($"{indentation}{key.Name}: {Written(key.Flag, ValueOf(key.Flag, flags, settings))}".PadRight(CommentColumn))
                .Append(" # ").Append(flags.PlaceOf(key.Flag) ?? "default").Append('\n');
        }

        return text.ToString();
    }

    private static string ValueOf(Flag flag, FlagValues flags, NetcdSettings settings) =>
        flag == EtcdFlags.DataDir ? settings.DataDir
        : flag == EtcdFlags.InitialCluster && !settings.Discovery.FindsMembers ? settings.InitialCluster
        : flag == V3Flags.Enable ? V3Flags.AreOn(flags) ? "true" : "false"
        : flag == EtcdFlags.SnapshotCount ? settings.SnapshotCount.ToString(CultureInfo.InvariantCulture)
        : flags.TextOf(flag);

    private static string Written(Flag flag, string value) =>
        flag is Flag<bool> or Flag<int> or Flag<ulong> ? value
        : Lists.Contains(flag) ? $"[{string.Join(", ", value.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(Quoted))}]"
        : Quoted(value);

    private static string Quoted(string value)
    {
        var open = UrlPassword.Mask(value);
        return StrayText.Shown(open) == open
            ? $"'{open.Replace("'", "''", StringComparison.Ordinal)}'"
            : $"\"{StrayText.Shown(
                open.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal))}\"";
    }
}
