using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Netcd.Ctl.CommandLine;
using Netcd.Platform;

namespace Netcd.Ctl.V3;

/// <summary>Runs the user's command for <c>watch</c> and <c>lock</c>, with this process's output and an empty input.</summary>
internal static class ExternalCommand
{
    /// <summary>Returns the exit code and, unless it is zero, the failure in Go's words.</summary>
    /// <param name="words">The program and its arguments.</param>
    /// <param name="variables">Added to its environment.</param>
    /// <param name="stop">Terminates it and its children. The task still completes only when they have exited.</param>
    public static async Task<(int ExitCode, string? Problem)> RunAsync(
        IReadOnlyList<string> words, Dictionary<string, string> variables, CancellationToken stop)
    {
        if (SystemProcess.Current.FindProgram(words[0]) is not { } file)
        {
            return (V3Exit.Failure, $"exec: {GoStrings.Quote(words[0])}: executable file not found in $PATH");
        }

        using var input = File.OpenNullHandle();
        var start = new ProcessStartInfo(file, words.Skip(1)) { StandardInputHandle = input };
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        try
        {
            using var process = Process.Start(start)!; // Null only with UseShellExecute.
            await process.WaitForExitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await ProcessTerminator.TerminateTreeAsync(process, [.. variables.Select(static pair => $"{pair.Key}={pair.Value}")]);
            return (process.ExitCode, process.ExitCode == 0 ? null : $"exit status {process.ExitCode}");
        }
        catch (Win32Exception failure)
        {
            return (V3Exit.Failure, $"fork/exec {words[0]}: {Marshal.GetPInvokeErrorMessage(failure.NativeErrorCode).ToLowerInvariant()}");
        }
    }
}
