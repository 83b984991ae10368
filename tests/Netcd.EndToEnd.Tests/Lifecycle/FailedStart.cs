using System.Text.RegularExpressions;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Lifecycle;

/// <summary>Runs a netcd that must fail to start, and checks its output.</summary>
internal static partial class FailedStart
{
    private static readonly Dictionary<string, string> NoEnvironment = [];

    public static Task<ChildProcess.ExitResult> RunAsync(IEnumerable<string> arguments) => RunAsync(arguments, NoEnvironment);

    public static Task<ChildProcess.ExitResult> RunAsync(
        IEnumerable<string> arguments, IReadOnlyDictionary<string, string> environment) =>
        ChildProcess.RunAsync(TestServers.Netcd.Path, TestServers.Netcd.Arguments.Concat(arguments), environment);

    /// <summary>Checks the exit status, and that these are the only lines above notice level. Ignores timestamps.</summary>
    public static void AssertErrors(ChildProcess.ExitResult result, int status, params string[] lines)
    {
        Assert.Equal(string.Join('\n', lines), string.Join('\n', ErrorLines(result)));
        Assert.Equal(status, result.Status);
        Assert.Empty(result.Output);
    }

    /// <summary>Returns the stderr lines above levels I and N (info and notice), without timestamps.</summary>
    public static IReadOnlyList<string> ErrorLines(ChildProcess.ExitResult result) =>
        [.. result.Errors.TrimEnd('\n').Split('\n').Select(line => Timestamp().Replace(line, "")).Where(IsErrorLine)];

    private static bool IsErrorLine(string line) =>
        !line.StartsWith("I | ", StringComparison.Ordinal) && !line.StartsWith("N | ", StringComparison.Ordinal);

    [GeneratedRegex(@"^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6} ")]
    private static partial Regex Timestamp();
}
