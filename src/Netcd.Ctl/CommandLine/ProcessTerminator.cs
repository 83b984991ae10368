using System.Diagnostics;
using Netcd.Platform;

namespace Netcd.Ctl.CommandLine;

/// <summary>Stops processes with SIGTERM, and kills those that do not exit in time. On Windows, kills them at once.</summary>
internal static class ProcessTerminator
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(10);

    /// <summary>Only a parent is told of an exit.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Stops a child, which may then stop its own children in its own way.</summary>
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

    /// <summary>Stops a child and all that it has started.</summary>
    /// <param name="program">Nothing is stopped if it has exited by itself.</param>
    /// <param name="variables">See <see cref="ProcessTree"/>.</param>
    public static async Task TerminateTreeAsync(Process program, IReadOnlyList<string> variables)
    {
        if (program.HasExited)
        {
            return;
        }

        // Find them before the first signal, which makes orphans. A shell gets it before its child, or it would run its next line.
        var tree = new ProcessTree(program.Id, variables);
        var hasAsked = tree.FindRunning().Prepend(program.Id).Distinct().All(SystemProcess.Current.TryRequestExit);
        var askedAt = Stopwatch.GetTimestamp();
        while (hasAsked && (tree.FindRunning().Count > 0 || !program.HasExited) && Stopwatch.GetElapsedTime(askedAt) < GracePeriod)
        {
            await Task.Delay(PollInterval);
        }

        KillAll(tree);
        if (!program.HasExited)
        {
            program.Kill(entireProcessTree: true); // For a system that lists no processes.
        }

        await program.WaitForExitAsync();
    }

    /// <summary>Looks again after each round, since one may have started another meanwhile.</summary>
    private static void KillAll(ProcessTree tree)
    {
        const int RoundsMax = 10; // Another user's process never goes.
        for (var round = 0; round < RoundsMax && tree.FindRunning() is [_, ..] running; round++)
        {
            foreach (var id in running)
            {
                SystemProcess.Current.Kill(id);
            }
        }
    }
}
