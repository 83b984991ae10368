using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests;

/// <summary>
/// Runs netcdctl as a child process: the published executable if NETCDCTL_PROGRAM is set, otherwise the one built with the tests.
/// </summary>
internal static class NetcdctlProcess
{
    /// <summary>Not the copy beside the tests, which lacks what ASP.NET Core gives them.</summary>
    public static string Program { get; } = ServerProgram.Netcdctl(typeof(NetcdctlProcess).Assembly);

    /// <summary>Starts a command, with timeouts that are long enough for a busy machine.</summary>
    public static ChildProcess Start(params IEnumerable<string> arguments) =>
        ChildProcess.Start(Program, [.. Netcdctl.TimeoutFlags, .. arguments], new Dictionary<string, string>());

    /// <summary>Runs a shell command in which <c>netcdctl</c> is defined and <c>$1</c> and so on are the arguments.</summary>
    public static Task<ChildProcess.ExitResult> ShellAsync(string command, params string[] arguments) => ChildProcess.RunAsync(
        Installed.Find("bash"), ["-c", $"netcdctl() {{ '{Program}' \"$@\"; }}; {command}", "bash", .. arguments],
        new Dictionary<string, string>());
}
