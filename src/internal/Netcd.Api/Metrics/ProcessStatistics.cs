using System.Diagnostics;
using Netcd.Platform;

namespace Netcd.Api.Metrics;

/// <summary>Reads statistics of this process from the operating system.</summary>
/// <remarks>No public member mentions <see cref="Process"/>, so that its assembly is loaded on first use instead of at startup.</remarks>
internal static class ProcessStatistics
{
    private static readonly Lazy<double> Start = new(ReadStartSeconds);

    public static long OpenFiles() => SystemProcess.Current.CountOpenFiles();

    public static long OpenFilesMax() => SystemProcess.Current.OpenFilesMax;

    /// <summary>Returns the resident set size.</summary>
    public static double ResidentBytes() => Environment.WorkingSet;

    public static double VirtualBytes() => SystemProcess.Current.MeasureVirtualBytes();

    /// <summary>Returns the start time of the process in Unix seconds.</summary>
    public static double StartSeconds() => Start.Value;

    private static double ReadStartSeconds()
    {
        using var process = Process.GetCurrentProcess();
        return (process.StartTime.ToUniversalTime() - DateTime.UnixEpoch).TotalSeconds;
    }
}
