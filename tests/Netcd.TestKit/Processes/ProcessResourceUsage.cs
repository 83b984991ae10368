using System.Globalization;

namespace Netcd.TestKit.Processes;

/// <summary>The resource usage of a running process, from proc(5).</summary>
/// <param name="ResidentKiB">Resident memory: VmRSS.</param>
/// <param name="PeakKiB">Peak resident memory: VmHWM.</param>
/// <param name="Handles">Open file descriptors.</param>
public sealed record ProcessResourceUsage(long ResidentKiB, long PeakKiB, int Handles)
{
    /// <summary>Resident memory without mapped files, such as the program's code: RssAnon.</summary>
    public long OwnKiB { get; init; }

    public long Threads { get; init; }

    /// <summary>Connections and listeners, if they were counted. That takes a system call for each.</summary>
    public int Sockets { get; init; }

    public static ProcessResourceUsage Of(int processId, bool countsSockets = false)
    {
        var lines = File.ReadAllLines($"/proc/{processId}/status");
        var handles = Directory.GetFileSystemEntries($"/proc/{processId}/fd");
        return new ProcessResourceUsage(Number(lines, "VmRSS:"), Number(lines, "VmHWM:"), handles.Length)
        {
            OwnKiB = Number(lines, "RssAnon:"),
            Threads = Number(lines, "Threads:"),
            Sockets = handles.Count(
                handle => countsSockets && $"{new FileInfo(handle).LinkTarget}".StartsWith("socket:", StringComparison.Ordinal)),
        };
    }

    private static long Number(string[] lines, string name) =>
        long.Parse(
            lines.Single(line => line.StartsWith(name, StringComparison.Ordinal))[name.Length..].Replace("kB", "", StringComparison.Ordinal)
                .Trim(),
            CultureInfo.InvariantCulture);
}
