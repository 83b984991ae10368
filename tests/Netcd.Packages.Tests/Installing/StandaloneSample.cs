using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Installing;

/// <summary>A sample copied to its own directory, so that it depends on this repository only through the packages.</summary>
internal sealed class StandaloneSample : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly string _file;
    private bool _isBuilt;

    public StandaloneSample(string sample)
    {
        _file = _directory.Child(sample);
        File.Copy(Path.Combine(BuiltPackages.Repository, "samples", sample), _file);

        // Third-party packages may come from the machine's cache. netcd's must come from the package folder.
        File.WriteAllText(_directory.Child("nuget.config"), $"""
            <configuration>
              <packageSources><add key="netcd" value="{BuiltPackages.Folder}" /></packageSources>
              <packageSourceMapping>
                <packageSource key="netcd"><package pattern="Netcd.*" /></packageSource>
                <packageSource key="nuget.org"><package pattern="*" /></packageSource>
              </packageSourceMapping>
              <fallbackPackageFolders><add key="machine" value="{GlobalPackagesFolder}" /></fallbackPackageFolders>
            </configuration>
            """);
    }

    private static string GlobalPackagesFolder => Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    public string Child(string name) => _directory.Child(name);

    /// <summary>Runs the sample to completion and returns its output.</summary>
    public async Task<string> RunAsync(params string[] arguments)
    {
        if (!_isBuilt)
        {
            await DotnetAsync(["build", _file]);
            _isBuilt = true;
        }

        return await DotnetAsync(["run", "--no-build", _file, "--", .. arguments]);
    }

    public void Dispose() => _directory.Dispose();

    private async Task<string> DotnetAsync(IEnumerable<string> arguments)
    {
        var environment = new Dictionary<string, string>
        {
            ["NUGET_PACKAGES"] = _directory.Child("packages"),
            ["DOTNET_NOLOGO"] = "1",
            ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1",
            ["NuGetAudit"] = "false", // The audit needs the network.

            // Build servers that outlive the build would keep its output pipes open.
            ["MSBUILDDISABLENODEREUSE"] = "1",
            ["UseSharedCompilation"] = "false",
        };
        var run = await ChildProcess.RunAsync("/usr/bin/env", ["--chdir", _directory.Path, "dotnet", .. arguments], environment);
        Assert.True(run.Status == 0, run.Output + run.Errors);
        return run.Output;
    }
}
