using System.Diagnostics;
using Netcd.Platform;

namespace Netcd.Ctl.CommandLine;

/// <summary>Stops a child process with SIGTERM, and kills it if it does not exit in time. On Windows, kills it at once.</summary>
internal static class ProcessTerminator
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(10);

    public static async Task TerminateAsync(Process program)
    {
        if (program.HasExited)
        {
            return;
        }

        using var timeout = new CancellationTokenSource(SystemProcess.Current.TryRequestExit(program.Id) ? GracePeriod : TimeSpan.Zero);
        try
        {
            await program.WaitForExitAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            program.Kill(entireProcessTree: true);
            await program.WaitForExitAsync(CancellationToken.None);
        }
    }
}
