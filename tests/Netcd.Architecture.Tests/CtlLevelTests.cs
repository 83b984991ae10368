using System.Text.RegularExpressions;

namespace Netcd.Architecture.Tests;

/// <summary>Enforces the levels of netcdctl's folders: each uses only lower ones. Those in <c>Tools/</c> count singly.</summary>
/// <remarks>An unnecessary using directive is a build error, so the directives are exact.</remarks>
public sealed partial class CtlLevelTests
{
    private static readonly string[][] Levels =
    [
        ["Output"],
        ["CommandLine"],
        ["Printing"],
        ["Connections"],
        ["Dispatch", "Tools.Batches", "Tools.Certificates", "Tools.Findings"],
        ["Tools.Archive"],
        ["Tools.Recovery"],
        ["Tools.Subtrees", "Tools.Usage"],
        ["Tools.Migration", "Tools.Past"],
        ["Tools.Kubernetes"],
        ["Tools.Reading"],
        ["V2"],
        ["Tools.Diagnosis", "V3"],
        ["Tools.Trial", "Tools.Undo"],
    ];

    private static readonly Project Ctl = Repository.Projects.Single(static project => project.Name == "Netcd.Ctl");

    private static readonly (string Folder, string Path)[] Files =
    [
        .. from file in Ctl.SourceFiles
           let parts = Path.GetRelativePath(Ctl.Folder, file).Split('/', '\\')
           where parts.Length > 1
           select (parts[0] == "Tools" ? $"Tools.{parts[1]}" : parts[0], file),
    ];

    [Fact]
    public void Every_folder_has_a_level() =>
        Assert.Equal(Levels.SelectMany(static level => level).Order(), Files.Select(static file => file.Folder).Distinct().Order());

    [Fact]
    public void A_folder_uses_only_lower_levels() =>
        Assert.Empty(
            from file in Files
            from used in Directive().Matches(File.ReadAllText(file.Path)).Select(static match => match.Groups["folder"].Value)
            where used != file.Folder && LevelOf(used) >= LevelOf(file.Folder)
            select $"{file.Path} must not use {used}");

    private static int LevelOf(string folder) => Array.FindIndex(Levels, level => level.Contains(folder));

    [GeneratedRegex(@"^using (?:static |\w+ = )?Netcd\.Ctl\.(?<folder>(?:Tools\.)?\w+)", RegexOptions.Multiline)]
    private static partial Regex Directive();
}
