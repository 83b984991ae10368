using System.Text.RegularExpressions;

namespace Netcd.Architecture.Tests;

/// <summary>Enforces the levels of Netcd.Server's folders: each uses only lower ones. Its README explains them.</summary>
/// <remarks>An unnecessary using directive is a build error, so the directives are exact.</remarks>
public sealed partial class ServerLevelTests
{
    /// <summary>The metrics read the whole member, so their folder shares the top level with the files that wire it up.</summary>
    private const string Metrics = "Metrics";

    private static readonly string[][] Levels =
    [
        ["Logging"],
        ["Counters", "Lifecycle", "Memory", "Scheduling", "Time"],
        ["Options", "Storage"],
        ["Admission", "Cluster"],
        ["Entries", "Leadership", "State"],
        ["Compatibility"],
        ["Proposals"],
        ["Quotas"],
        ["Membership", "Snapshots", "V2", "V3"],
        ["Backup", "Repair"],
        ["Driver", "Startup"],
        [Metrics],
    ];

    private static readonly Project Server = Repository.Projects.Single(static project => project.Name == "Netcd.Server");

    private static readonly (string Folder, string Path, string Text)[] Files =
    [
        .. from file in Server.SourceFiles
           let parts = Path.GetRelativePath(Server.Folder, file).Split('/', '\\')
           select (parts.Length > 1 ? parts[0] : "", file, File.ReadAllText(file)),
    ];

    [Fact]
    public void Every_folder_has_a_level() =>
        Assert.Equal(
            Levels.SelectMany(static level => level).Order(),
            Files.Select(static file => file.Folder).Where(static folder => folder != "").Distinct().Order());

    [Fact]
    public void A_folder_uses_only_lower_levels() =>
        Assert.Empty(
            from file in Files
            where file.Folder != ""
            from used in FoldersUsedIn(file.Text)
            where used != file.Folder && LevelOf(used) >= LevelOf(file.Folder)
            select $"{file.Path} must not use {used}/");

    /// <summary>These types are visible without a using directive. <c>Member</c> is also a common name of properties.</summary>
    [Fact]
    public void No_folder_below_the_metrics_uses_the_types_that_wire_up_a_member() =>
        Assert.Empty(
            from top in Files
            where top.Folder == ""
            let type = Path.GetFileNameWithoutExtension(top.Path)
            let use = new Regex(type == "Member" ? @"\bMember\?? _?[a-z]\w*[,;)]|<Member[,>]" : $@"\b{type}\b")
            from file in Files
            where file.Folder is not ("" or Metrics) && use.IsMatch(Comment().Replace(file.Text, ""))
            select $"{file.Path} must not use {type}");

    private static int LevelOf(string folder) => Array.FindIndex(Levels, level => level.Contains(folder));

    /// <summary>Finds using directives, and type names that a folder qualifies.</summary>
    private static IEnumerable<string> FoldersUsedIn(string text) =>
    [
        .. Directive().Matches(text).Select(static match => match.Groups["folder"].Value),
        .. from file in Files
           where file.Folder != ""
           let name = Path.GetRelativePath(Server.Folder, file.Path)[..^".cs".Length].Replace('/', '.').Replace('\\', '.')
           where text.Contains($" {name} ", StringComparison.Ordinal) || text.Contains($"{name}.", StringComparison.Ordinal)
           select file.Folder,
    ];

    [GeneratedRegex(@"^using (?:static |\w+ = )?Netcd\.Server\.(?<folder>\w+)", RegexOptions.Multiline)]
    private static partial Regex Directive();

    [GeneratedRegex("//.*|\"[^\"\n]*\"")]
    private static partial Regex Comment();
}
