using System.Diagnostics.Metrics;

namespace Netcd.Api.Metrics;

/// <summary>The standard Prometheus process metrics, and etcd's own names for two of them.</summary>
public static class ProcessMetrics
{
    public static void Add(Meter meter)
    {
        ArgumentNullException.ThrowIfNull(meter);
        meter.CreateObservableGauge("os_fd_limit", ProcessStatistics.OpenFilesMax, unit: null, "The file descriptor limit.");
        meter.CreateObservableGauge("os_fd_used", ProcessStatistics.OpenFiles, unit: null, "The number of used file descriptors.");
        meter.CreateObservableCounter(
            "process_cpu_seconds_total", () => Environment.CpuUsage.TotalTime.TotalSeconds,
            unit: "s", "Total user and system CPU time spent in seconds.");
        meter.CreateObservableGauge(
            "process_max_fds", ProcessStatistics.OpenFilesMax, unit: null, "Maximum number of open file descriptors.");
        meter.CreateObservableGauge(
            "process_open_fds", ProcessStatistics.OpenFiles, unit: null, "Number of open file descriptors.");
        meter.CreateObservableGauge(
            "process_resident_memory_bytes", ProcessStatistics.ResidentBytes, unit: "By", "Resident memory size in bytes.");
        meter.CreateObservableGauge(
            "process_start_time_seconds", ProcessStatistics.StartSeconds,
            unit: "s", "Start time of the process since unix epoch in seconds.");
        meter.CreateObservableGauge(
            "process_virtual_memory_bytes", ProcessStatistics.VirtualBytes, unit: "By", "Virtual memory size in bytes.");
    }
}
