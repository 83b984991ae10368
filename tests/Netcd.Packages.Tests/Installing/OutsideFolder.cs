using System.Runtime.InteropServices;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Installing;

/// <summary>A folder outside this repository in which the .NET SDK runs, with a package cache of its own.</summary>
internal sealed class OutsideFolder : IDisposable
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(10);

    private readonly TemporaryDirectory _directory = new();

    public OutsideFolder()
    {
        // Third-party packages may come from the machine's cache.
        File.WriteAllText(_directory.Child("nuget.config"), $"""
            <configuration>
              <fallbackPackageFolders><add key="machine" value="{GlobalPackagesFolder}" /></fallbackPackageFolders>
            </configuration>
            """);
        Directory.CreateDirectory(Path);
    }

    public string Path => _directory.Child("work");

    private static string GlobalPackagesFolder => Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? System.IO.Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    /// <summary>The folders of PATH in which no netcd is installed.</summary>
    private static string SearchPath => string.Join(
        ':', Environment.GetEnvironmentVariable("PATH")!.Split(':').Where(folder => !File.Exists($"{folder}/netcd")));

    public string Child(string name) => System.IO.Path.Combine(Path, name);

    /// <summary>Runs a command to its successful end and returns its output.</summary>
    public async Task<string> RunAsync(params IEnumerable<string> command)
    {
        var environment = new Dictionary<string, string>
        {
            ["PATH"] = $"{SearchPath}:{RuntimeEnvironment.GetRuntimeDirectory()}../../..", // Aspire needs dnx from there.
            ["ASPIRE_HOME"] = _directory.Child("aspire"),
            ["ASPIRE_CLI_TELEMETRY_OPTOUT"] = "1",
            ["NUGET_PACKAGES"] = _directory.Child("cache"),
            ["DOTNET_NOLOGO"] = "1",
            ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1",
            ["NuGetAudit"] = "false", // The audit needs the network.
            ["RunAnalyzers"] = "false", // They take half of the time.

            // Build servers that outlive the build would keep its output pipes open.
            ["MSBUILDDISABLENODEREUSE"] = "1",
            ["UseSharedCompilation"] = "false",
        };
        using var child = ChildProcess.Start("/usr/bin/env", ["--chdir", Path, .. command], environment);
        await Poll.UntilAsync(
            "the command ends", () => Task.FromResult(child.HasExited ? child : null), () => child.Output + child.Errors, CommandTimeout);
        Assert.True(await child.WaitForExitAsync() == 0, child.Output + child.Errors);
        return child.Output;
    }

    public void Dispose() => _directory.Dispose();
}
