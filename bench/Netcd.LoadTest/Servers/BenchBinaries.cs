using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace Netcd.LoadTest.Servers;

/// <summary>Provides the executables: production builds from this repository, released netcds, and Debian's etcd.</summary>
internal static partial class BenchBinaries
{
    /// <summary>The command that starts the load test itself.</summary>
    public static string[] Self => Path.GetFileName(Environment.ProcessPath) == "dotnet"
        ? [Environment.ProcessPath!, Environment.GetCommandLineArgs()[0]]
        : [Environment.ProcessPath!];

    private const string InstalledEtcd = "/usr/bin/etcd";

    private static readonly ConcurrentDictionary<string, bool> V2ByCommand = new();
    private static readonly Lazy<string> PublishedNetcdctl = new(static () => Publish("Netcd.Ctl", "netcdctl"));

    public static string Netcdctl(LoadTestOptions options) => options.Netcdctl ?? PublishedNetcdctl.Value;

    /// <summary>Publishes a project with Native AOT and returns the path of the executable.</summary>
    public static string Publish(string project, string program)
    {
        var output = ServerProgram.InRepository($"artifacts/load-test/{program}");
        ChildProcess.Succeed(
            "dotnet", "publish", ServerProgram.InRepository($"src/{project}"), "--configuration", "Release", "--runtime",
            RuntimeInformation.RuntimeIdentifier, "--output", output, "--verbosity", "quiet");
        return Path.Combine(output, program);
    }

    /// <summary>Builds the release that <c>@COMMIT</c> names. Returns null for any other command.</summary>
    public static NetcdRelease? ReleaseOf(string? command) => command is ['@', .. var commit] ? NetcdRelease.Build(commit) : null;

    /// <summary>Installs Debian's etcd if it is missing, and returns its path.</summary>
    public static string InstallEtcd()
    {
        if (!File.Exists(InstalledEtcd))
        {
            ChildProcess.Succeed(ServerProgram.InRepository("eng/install-test-tools.sh"));
        }

        return InstalledEtcd;
    }

    /// <summary>Unpacks Debian's etcd 3.5 if it is missing, and returns the path of one of its programs.</summary>
    public static string InstallEtcd35(string program)
    {
        ChildProcess.Succeed(ServerProgram.InRepository("eng/tools/etcd35.sh"));
        return ServerProgram.Etcd35Tool(program);
    }

    public static bool IsEtcd(string command) => ProgramFile().Match(command).Groups[1].Value == "etcd";

    /// <summary>Splits a command after its program. It stays whole if the name of no file begins with netcd or etcd.</summary>
    public static (string Program, string Flags) Split(string command) =>
        ProgramFile().Match(command) is { Success: true } file ? (command[..(file.Index + file.Length)], file.Result("$'")) : (command, "");

    public static bool HidesFlags(string command) => !ProgramFile().IsMatch(command) && command.Contains(" -", StringComparison.Ordinal);

    public static bool ServesV2(string command) =>
        !IsEtcd(command) || V2ByCommand.GetOrAdd(command, etcd => SupportsFlag(etcd, "--enable-v2"));

    /// <summary>Returns whether the help text of a command, which is in shell syntax, lists a flag.</summary>
    public static bool SupportsFlag(string command, string flag) => Shell($"{command} --help").Contains(flag, StringComparison.Ordinal);

    /// <summary>Runs a command that must succeed, and returns its output and errors.</summary>
    public static string Shell(string command) => ChildProcess.Succeed("/bin/sh", "-c", $"{command} 2>&1");

    [GeneratedRegex("(?:^|[ /])(n?etcd)[^ /]*(?= |$)")]
    private static partial Regex ProgramFile();
}
