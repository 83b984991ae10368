using System.Reflection;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests;

/// <summary>
/// Runs netcdctl as a child process: the published executable if NETCDCTL_PROGRAM is set, otherwise the one built with the tests.
/// </summary>
internal static class NetcdctlProcess
{
    public static string Program { get; } = Environment.GetEnvironmentVariable("NETCDCTL_PROGRAM") is { Length: > 0 } shipped
        ? Path.GetFullPath(shipped)
        : Path.GetFullPath(typeof(NetcdctlProcess).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(data => data.Key == "NetcdctlProgram").Value!); // The copy beside the tests lacks what ASP.NET Core gives them.

    public static ChildProcess Start(params IEnumerable<string> arguments) =>
        ChildProcess.Start(Program, arguments, new Dictionary<string, string>());

    /// <summary>Runs a shell command in which <c>netcdctl</c> is defined and <c>$1</c> and so on are the arguments.</summary>
    public static Task<ChildProcess.ExitResult> ShellAsync(string command, params string[] arguments) => ChildProcess.RunAsync(
        "/bin/bash", ["-c", $"netcdctl() {{ '{Program}' \"$@\"; }}; {command}", "bash", .. arguments], new Dictionary<string, string>());
}
