using System.Globalization;

namespace Netcd.TestKit.Processes;

/// <summary>The resource usage of a running process, from proc(5).</summary>
/// <param name="ResidentKiB">Resident memory: VmRSS.</param>
/// <param name="PeakKiB">Peak resident memory: VmHWM.</param>
/// <param name="Handles">Open file descriptors.</param>
public sealed record ProcessResourceUsage(long ResidentKiB, long PeakKiB, int Handles)
{
    public static ProcessResourceUsage Of(int processId)
    {
        var lines = File.ReadAllLines($"/proc/{processId}/status");
        return new ProcessResourceUsage(
            Number(lines, "VmRSS:"), Number(lines, "VmHWM:"), Directory.EnumerateFileSystemEntries($"/proc/{processId}/fd").Count());
    }

    private static long Number(string[] lines, string name) =>
        long.Parse(
            lines.Single(line => line.StartsWith(name, StringComparison.Ordinal))[name.Length..].Replace("kB", "", StringComparison.Ordinal)
                .Trim(),
            CultureInfo.InvariantCulture);
}
