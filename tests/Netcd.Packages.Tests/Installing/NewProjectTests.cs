using System.Text.RegularExpressions;
using Netcd.Testing;

namespace Netcd.Packages.Tests.Installing;

/// <summary>The commands at the top of <c>docs/dotnet.md</c> work as pasted, outside this repository.</summary>
[Trait("Tier", "Release")]
public sealed partial class NewProjectTests
{
    private static readonly string Page = File.ReadAllText(Path.Combine(BuiltPackages.Repository, "docs", "dotnet.md"));

    [Theory]
    [InlineData("folder")]
    [InlineData("git")]
    public async Task A_new_project_gets_a_package_and_writes_a_key(string source)
    {
        using var folder = new OutsideFolder();
        var blocks = ProjectBlock().Matches(Page).Select(block => block.Groups[1].Value).ToArray();
        Assert.Equal(2, blocks.Length);
        if (source == "git")
        {
            await folder.RunAsync($"GIT_URL=file://{BuiltPackages.Repository}", "sh", "-ec", blocks[1]);
        }
        else
        {
            Directory.CreateSymbolicLink(folder.Child("packages"), BuiltPackages.Folder);
        }

        await folder.RunAsync("sh", "-ec", blocks[0]);

        await using var cluster = await NetcdTestCluster.StartAsync();
        var program = ProgramBlock().Match(Page).Groups[1].Value;
        await File.WriteAllTextAsync(
            folder.Child("app/Program.cs"), program.Replace("http://127.0.0.1:2379", cluster.ConnectionString, StringComparison.Ordinal));
        Assert.Equal("blue\n", await folder.RunAsync("dotnet", "run", "--project", "app"));
    }

    [GeneratedRegex("^```sh project\n(.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex ProjectBlock();

    [GeneratedRegex("^```csharp\n(.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex ProgramBlock();
}
