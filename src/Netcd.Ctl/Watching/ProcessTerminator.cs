using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Netcd.Ctl.Watching;

/// <summary>Stops a child process with SIGTERM, and kills it if it does not exit in time.</summary>
internal static class ProcessTerminator
{
    private const int Sigterm = 15;

    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(10);

    public static async Task TerminateAsync(Process program)
    {
        if (program.HasExited)
        {
            return;
        }

        _ = SendSignal(program.Id, Sigterm); // This fails harmlessly if the process has just exited.
        using var timeout = new CancellationTokenSource(GracePeriod);
        try
        {
            await program.WaitForExitAsync(timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            program.Kill(entireProcessTree: true);
            await program.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    [DllImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SendSignal(int process, int signal);
}
