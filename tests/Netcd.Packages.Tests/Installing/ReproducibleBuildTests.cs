using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Installing;

/// <summary>Rebuilding a commit in any directory produces identical packages, so that a package can be verified.</summary>
[Trait("Tier", "Release")]
public sealed class ReproducibleBuildTests
{
    private const string Package = "Netcd.Embedded"; // Contains the assemblies of nearly all projects.

    private static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(20);

    [Fact]
    public async Task A_rebuild_produces_the_same_packages_byte_for_byte()
    {
        using var directory = new TemporaryDirectory();
        var copy = directory.Child("copy");
        await RunAsync("git", "clone", "--quiet", "--no-checkout", BuiltPackages.Repository, copy);
        await RunAsync("git", "-C", copy, "checkout", "--quiet", BuiltPackages.CommitOf(Package));

        await RunAsync(Path.Combine(copy, "eng", "package.sh"), Package);

        string[] built = [.. Directory.GetFiles(Path.Combine(copy, "artifacts", "packages")).Order()];
        Assert.Equal([".nupkg", ".snupkg"], built.Select(Path.GetExtension));
        Assert.All(built, file => Assert.True(
            File.ReadAllBytes(file).SequenceEqual(File.ReadAllBytes(Path.Combine(BuiltPackages.Folder, Path.GetFileName(file)))),
            $"{Path.GetFileName(file)} is another one. If files were changed and not committed when eng/package.sh ran, run it again."));
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        var environment = new Dictionary<string, string>
        {
            ["NuGetAudit"] = "false", // The audit needs the network.

            // Build servers that outlive the build would keep its output pipes open.
            ["MSBUILDDISABLENODEREUSE"] = "1",
            ["UseSharedCompilation"] = "false",

            ["RunAnalyzers"] = "false", // Analyzers do not affect a package and have already run on this commit.
        };
        using var child = ChildProcess.Start("/usr/bin/env", [program, .. arguments], environment);
        await Poll.UntilAsync(
            $"{program} ends", () => Task.FromResult(child.HasExited ? child : null), () => child.Output + child.Errors, BuildTimeout);
        Assert.True(await child.WaitForExitAsync() == 0, child.Output + child.Errors);
    }
}
