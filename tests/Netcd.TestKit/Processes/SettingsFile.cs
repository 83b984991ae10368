namespace Netcd.TestKit.Processes;

/// <summary>Edits a file for <c>--config-file</c>, as <c>netcdctl cert</c> writes it.</summary>
public static class SettingsFile
{
    /// <summary>Sets a key, or removes it if the value is null.</summary>
    public static void Set(string file, string key, string? value)
    {
        var lines = File.ReadLines(file).Where(line => !line.TrimStart().StartsWith($"{key}:", StringComparison.Ordinal)).ToList();
        if (value is not null && key is ("client-cert-file" or "client-key-file"))
        {
            lines.Insert(lines.IndexOf("client-transport-security:") + 1, $"  {key}: {value}");
        }
        else if (value is not null)
        {
            lines.Add($"{key}: {(value is "" ? "''" : value)}");
        }

        File.WriteAllLines(file, lines);
    }

    /// <summary>Writes a copy in which these flags are set, and returns its path.</summary>
    internal static string CopyWith(string file, string[] flags)
    {
        var copy = Path.ChangeExtension(file, "started.yml");
        File.Copy(file, copy, overwrite: true);
        for (var i = 0; i < flags.Length; i++)
        {
            var parts = flags[i].TrimStart('-').Split('=', count: 2);
            Assert.DoesNotMatch("^(peer-)?(cert-file|key-file|trusted-ca-file|client-cert-auth)$", parts[0]); // The file nests those.
            var hasNext = parts.Length == 1 && i + 1 < flags.Length && !flags[i + 1].StartsWith('-');
            Set(copy, parts[0], hasNext ? flags[++i] : parts.ElementAtOrDefault(1) ?? "true");
        }

        return copy;
    }
}
