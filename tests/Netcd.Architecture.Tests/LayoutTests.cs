using System.Text.RegularExpressions;

namespace Netcd.Architecture.Tests;

/// <summary>Enforces the repository layout, so that a newcomer can find a file from the folder tree alone.</summary>
public sealed partial class LayoutTests
{
    private const int MaxReadmeLines = 60;

    /// <summary>Generic names say nothing about the contents. Folders here are named after concepts.</summary>
    private static readonly string[] ForbiddenFolders =
        ["Helpers", "Common", "Models", "Interfaces", "Extensions", "Utilities", "Utils", "Misc"];

    [Fact]
    public void Every_product_project_has_a_short_README() =>
        Assert.Empty(
            from project in Repository.Projects
            where project.IsSource
            let readme = Path.Combine(project.Folder, "README.md")
            let lineCount = File.Exists(readme) ? File.ReadLines(readme).Count() : 0
            where lineCount is 0 or > MaxReadmeLines
            select $"{readme} must have 1 to {MaxReadmeLines} lines, it has {lineCount}");

    [Fact]
    public void Namespaces_match_their_folders() =>
        Assert.Empty(
            from project in Repository.Projects
            from file in project.SourceFiles
            let match = NamespaceLine().Match(File.ReadAllText(file))
            where match.Success
            let expected = ExpectedNamespace(project, file)
            where match.Groups["name"].Value != expected
            select $"{file} declares {match.Groups["name"].Value} instead of {expected}");

    [Fact]
    public void No_folder_has_a_generic_name() =>
        Assert.Empty(
            from project in Repository.Projects
            from folder in Directory.GetDirectories(project.Folder, "*", SearchOption.AllDirectories)
            where !Repository.IsBuildOutput(folder) && ForbiddenFolders.Contains(Path.GetFileName(folder))
            select $"{folder}: name it after what is in it");

    [Fact]
    public void Every_project_has_its_lock_file() =>
        Assert.Empty(
            from project in Repository.Projects
            where !File.Exists(Path.Combine(project.Folder, "packages.lock.json"))
            select $"{project.Name} has no packages.lock.json: run dotnet restore and commit it");

    [Fact]
    public void Log_event_ids_are_unique_within_each_file() =>
        Assert.Empty(
            from project in Repository.Projects
            from file in project.SourceFiles
            where file.EndsWith("Log.cs", StringComparison.Ordinal)
            from number in EventIdPattern().Matches(File.ReadAllText(file)).GroupBy(match => match.Value)
            where number.Count() > 1
            select $"{file}: {number.Key} stands {number.Count()} times");

    private static string ExpectedNamespace(Project project, string file)
    {
        var folder = Path.GetRelativePath(project.Folder, Path.GetDirectoryName(file) ?? project.Folder);
        return folder == "." ? project.RootNamespace : $"{project.RootNamespace}.{folder.Replace('/', '.').Replace('\\', '.')}";
    }

    [GeneratedRegex(@"^namespace\s+(?<name>[\w.]+)\s*;", RegexOptions.Multiline)]
    private static partial Regex NamespaceLine();

    [GeneratedRegex(@"\bEventId = \d+")]
    private static partial Regex EventIdPattern();
}
