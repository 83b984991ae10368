using System.Diagnostics;
using Netcd.Platform;

namespace Netcd.Api.Metrics;

/// <summary>Reads statistics of this process from the operating system.</summary>
/// <remarks>No public member mentions <see cref="Process"/>, so that its assembly is loaded on first use instead of at startup.</remarks>
internal static class ProcessStatistics
{
    public static long OpenFiles() => SystemProcess.Current.CountOpenFiles();

    public static long OpenFilesMax() => SystemProcess.Current.OpenFilesMax;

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
