using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.TakeOver;

/// <summary>The two ways to copy a data directory.</summary>
internal static class DirectoryCopies
{
    /// <summary>
    /// Runs <c>etcdctl backup</c>, as operators do while the member runs. Returns etcdctl's output on failure, otherwise null.
    /// </summary>
    public static async Task<string?> TryBackUpAsync(string data, string copy)
    {
        var result = await ChildProcess.RunAsync(
            Installed.Find("etcdctl"),
            ["backup", "--data-dir", data, "--backup-dir", copy],
            new Dictionary<string, string> { ["ETCDCTL_API"] = "2" });
        return result.Status == 0 ? null : result.Output + result.Errors;
    }

    /// <summary>Copies the directory of a stopped member file by file.</summary>
    public static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in Directory.GetFiles(from))
        {
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        }

        foreach (var folder in Directory.GetDirectories(from))
        {
            Copy(folder, Path.Combine(to, Path.GetFileName(folder)));
        }
    }
}
