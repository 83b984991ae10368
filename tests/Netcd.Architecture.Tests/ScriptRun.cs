using System.Diagnostics;

namespace Netcd.Architecture.Tests;

/// <summary>The exit code of a script, and its errors followed by its output.</summary>
internal sealed record ScriptRun(int ExitCode, string Output)
{
    public static async Task<ScriptRun> OfAsync(string program, params string[] arguments)
    {
        var run = await Process.RunAndCaptureTextAsync(new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = Repository.Root,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        });
        return new(run.ExitStatus.ExitCode, run.StandardError + run.StandardOutput);
    }
}
