using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using Netcd.TestKit.Processes;

namespace Netcd.TestKit;

/// <summary>The seed of tests that draw other inputs after each change. One commit always draws the same, and so has one verdict.</summary>
public static class CommitSeed
{
    /// <summary>From the hash of the commit's <c>src</c>, so the fix of a test meets the same inputs. It is 1 without git.</summary>
    /// <remarks>The release check sets <c>NETCD_COMMIT_SEED</c> instead, to one value for all commits of a version.</remarks>
    public static int Value { get; } = LongRun.IsOn ? Random.Shared.Next() : Read();

    private static int Read()
    {
        if (int.TryParse(Environment.GetEnvironmentVariable("NETCD_COMMIT_SEED"), CultureInfo.InvariantCulture, out var given))
        {
            return given;
        }

        try
        {
            string[] arguments = ["-C", ServerProgram.InRepository(""), "rev-parse", "HEAD:src"];
            using var git = Process.Start(new ProcessStartInfo("git", arguments) { RedirectStandardOutput = true })!;
            var hash = git.StandardOutput.ReadToEnd();
            git.WaitForExit();
            return git.ExitCode == 0 ? int.Parse(hash.AsSpan(0, 7), NumberStyles.HexNumber, CultureInfo.InvariantCulture) : 1;
        }
        catch (Win32Exception)
        {
            return 1;
        }
    }
}
