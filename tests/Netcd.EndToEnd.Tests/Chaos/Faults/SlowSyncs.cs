using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Chaos.Faults;

/// <summary>Delays each sync of a running netcd or etcd with strace, until it is disposed of.</summary>
internal sealed class SlowSyncs(int processId, TimeSpan delay) : IDisposable
{
    private readonly ChildProcess _tracer = ChildProcess.Start(
        Installed.Find("strace"),
        [
            "-f", "-qq", "-o", "/dev/null", "-p", $"{processId}", "-e", "trace=fdatasync,fsync",
            "-e", $"inject=fdatasync,fsync:delay_enter={delay.TotalMilliseconds:F0}ms",
        ],
        new Dictionary<string, string>());

    /// <summary>Attaching to a process that is no child requires root.</summary>
    public static bool IsSupported => Environment.IsPrivilegedProcess;

    public void Dispose() => _tracer.Dispose();
}
