using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Installing;

/// <summary>The native binary that is shipped. The full run of <c>eng/test.sh</c> builds it first.</summary>
internal static class ShippedBinary
{
    public static string Path => ServerProgram.Shipped ?? throw new InvalidOperationException(
        "These tests need the file that is installed: run eng/package.sh linux-x64, and then the tests with "
        + "NETCD_PROGRAM=$PWD/artifacts/native/linux-x64/netcd");

    /// <summary>Runs a shell command to completion, with <paramref name="arguments"/> as <c>$1</c> and so on.</summary>
    public static Task<ChildProcess.ExitResult> ShellAsync(string command, params string[] arguments) =>
        ChildProcess.RunAsync("/bin/sh", ["-ec", command, "sh", .. arguments], new Dictionary<string, string>());
}
