using System.Diagnostics;
using System.Globalization;

namespace Netcd.Api.Metrics;

/// <summary>Reads statistics of this process from the operating system.</summary>
/// <remarks>No public member mentions <see cref="Process"/>, so that its assembly is loaded on first use instead of at startup.</remarks>
internal static class ProcessStatistics
{
    private const string LimitName = "Max open files";

    public static long OpenFiles() => Directory.Exists("/proc/self/fd")
        ? Directory.EnumerateFileSystemEntries("/proc/self/fd").LongCount()
        : 0;

    /// <summary>Returns the soft limit on open files, or 0 if it cannot be read.</summary>
    public static long OpenFilesMax()
    {
        if (!File.Exists("/proc/self/limits"))
        {
            return 0;
        }

        var line = File.ReadLines("/proc/self/limits")
            .FirstOrDefault(line => line.StartsWith(LimitName, StringComparison.Ordinal));
        var soft = line?[LimitName.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries).FirstOrDefault();
        return long.TryParse(soft, CultureInfo.InvariantCulture, out var limit) ? limit : 0;
    }

    /// <summary>Returns the resident set size.</summary>
    public static double ResidentBytes() => Read(static process => process.WorkingSet64);

    public static double VirtualBytes() => Read(static process => process.VirtualMemorySize64);

    /// <summary>Returns the start time of the process in Unix seconds.</summary>
    public static double StartSeconds() =>
        Read(static process => (process.StartTime.ToUniversalTime() - DateTime.UnixEpoch).TotalSeconds);

    private static double Read(Func<Process, double> read)
    {
        using var process = Process.GetCurrentProcess();
        return read(process);
    }
}
