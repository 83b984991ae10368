using System.Text;
using System.Text.RegularExpressions;

namespace Netcd.EndToEnd.Tests.Documents;

/// <summary>A page of the manual and the commands it tells readers to paste: its <c>sh</c> blocks and its command tables.</summary>
/// <remarks>
/// <c>sh server</c> blocks modify the machine, so the tests in <c>Installing/</c> run them. <c>eng/checks/kubernetes/run.sh</c> runs the
/// <c>sh kubernetes</c> blocks, <c>Alerts/</c> the <c>sh alert</c> blocks, and the package tests the <c>sh project</c> blocks.
/// A page about failures causes none: the script of its name in this folder does, with a function for each heading.
/// </remarks>
internal sealed partial class DocPage(string name)
{
    /// <summary>The repository root, found by searching upwards from the test assembly.</summary>
    public static string Repository { get; } = FindRepository();

    /// <summary>The repository paths of the pages that contain commands.</summary>
    public static IEnumerable<string> Names =>
        Directory.EnumerateFiles(Path.Combine(Repository, "docs"), "*.md", SearchOption.AllDirectories)
            .Concat(
                from folder in Directory.EnumerateDirectories(Path.Combine(Repository, "tests"))
                    .Concat(["", "bench", "tests"])
                select Path.Combine(Repository, folder, "README.md"))
            .Where(File.Exists)
            .Select(file => Path.GetRelativePath(Repository, file))
            .Where(name => new DocPage(name).Blocks.Count > 0)
            .Order(StringComparer.Ordinal);

    /// <summary>The substitutes for those of the page's commands that take too long.</summary>
    public IEnumerable<CommandSubstitute> Substitutes =>
        Blocks.SelectMany(block => block.Split('\n')).Select(CommandSubstitute.Find).OfType<CommandSubstitute>();

    /// <summary>The headings of the sections whose commands modify the machine.</summary>
    public IEnumerable<string> ServerBlockHeadings => ServerBlock().Matches(Text).Select(block => block.Groups[1].Value);

    /// <summary>The headings of the sections whose commands need Kubernetes.</summary>
    public IEnumerable<string> KubernetesBlockHeadings => KubernetesBlock().Matches(Text).Select(block => block.Groups[1].Value);

    /// <summary>For each block, the output that the page shows after it, or null.</summary>
    public IReadOnlyList<ExpectedOutput?> Outputs =>
    [
        .. TableOfCommands().Matches(Text).Select(_ => (ExpectedOutput?)null),
        .. ShellBlock().Matches(Text).Select(
            block => block.Groups["output"] is { Success: true } output ? new ExpectedOutput(output.Value) : null),
    ];

    /// <summary>The script that causes the page's failures. Most pages have none.</summary>
    public string FailureScript { get; } = Path.Combine(
        Repository, "tests", "Netcd.EndToEnd.Tests", "Documents", $"{Path.GetFileNameWithoutExtension(name)}.sh");

    /// <summary>For each block, the function that runs before it, or null. It is named after the heading, and runs once.</summary>
    public IReadOnlyList<string?> Failures
    {
        get
        {
            var unused = FailureFunctions.ToHashSet();
            return
            [
                .. TableOfCommands().Matches(Text).Select(_ => (string?)null),
                .. from block in ShellBlock().Matches(Text)
                   let heading = Heading().Matches(Text[..block.Index]).LastOrDefault()?.Groups[1].Value ?? ""
                   let function = heading.ToLowerInvariant().Replace(' ', '_')
                   select unused.Remove(function) ? function : null,
            ];
        }
    }

    public IEnumerable<string> FailureFunctions => File.Exists(FailureScript)
        ? ShellFunction().Matches(File.ReadAllText(FailureScript)).Select(function => function.Groups[1].Value)
        : [];

    private string Text { get; } = File.ReadAllText(Path.Combine(Repository, name));

    public IReadOnlyList<string> Blocks =>
    [
        .. TableOfCommands().Matches(Text).Select(table => string.Concat(
            CommandOfRow().Matches(table.Value).Select(row => $"{row.Groups[1].Value}\n"))),
        .. ShellBlock().Matches(Text).Select(
            block => block.Groups["url"].Success ? $"curl {block.Groups["url"]} >/dev/null\n" : block.Groups[1].Value),
    ];

    /// <summary>Returns the <c>sh alert</c> blocks of a section, or those between the title and the first section.</summary>
    public IReadOnlyList<string> AlertBlocksOf(string heading)
    {
        var section = Text.TrimStart('#', ' ').Split("\n## ").Single(text => text.StartsWith($"{heading}\n", StringComparison.Ordinal));
        return [.. AlertBlock().Matches(section).Select(block => block.Groups[1].Value)];
    }

    /// <summary>Joins all blocks into one script, which prints a marker before each.</summary>
    public string ToScript()
    {
        var (outputs, failures) = (Outputs, Failures);
        var script = new StringBuilder(outputs.Any(output => output is not null) ? "keep_transcript\n" : "");
        script.Append(File.Exists(FailureScript) ? $"source '{FailureScript}'\n" : "");
        foreach (var (number, block) in Blocks.Index())
        {
            script.Append($"echo '== {name}, block {number + 1} =='\n");
            script.Append(failures[number] is { } failure ? $"{failure} >/dev/null\n" : "");
            script.AppendJoin('\n', block.Split('\n').Select(
                line => CommandSubstitute.Find(line)?.Replace(line) ?? StatusInComment().Replace(line, "answers $2 $1")));
            if (outputs[number] is { } output)
            {
                script.Append($"await_lines {output.LinesMin}\n");
            }
        }

        return script.ToString();
    }

    private static string FindRepository()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "netcd.slnx")))
        {
            folder = folder.Parent ?? throw new DirectoryNotFoundException("No netcd.slnx above the test.");
        }

        return folder.FullName;
    }

    /// <summary>Matches a curl command whose comment starts with the expected HTTP status.</summary>
    [GeneratedRegex(@"^(curl .*# ([1-5]\d\d)\b)")]
    private static partial Regex StatusInComment();

    /// <summary>Matches a block with the output that may follow it, or a line that tells the reader to open a local page.</summary>
    [GeneratedRegex(
        "^```sh\n(.*?)^```(\n\n```text output\n(?<output>.*?)^```)?|^Open <(?<url>http://127[^>]+)>",
        RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex ShellBlock();

    [GeneratedRegex("^##+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"^(\w+)\(\) \{$", RegexOptions.Multiline)]
    private static partial Regex ShellFunction();

    [GeneratedRegex("^## ([^\n]+)\n(?:(?!^## ).*\n)*? *```sh server$", RegexOptions.Multiline)]
    private static partial Regex ServerBlock();

    [GeneratedRegex("^#+ ([^\n]+)\n(?:(?!^##).*\n)*?```sh kubernetes$", RegexOptions.Multiline)]
    private static partial Regex KubernetesBlock();

    [GeneratedRegex("^```sh alert\n(.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex AlertBlock();

    [GeneratedRegex(@"^\| To do \| Command \|\n(\|.*\n)+", RegexOptions.Multiline)]
    private static partial Regex TableOfCommands();

    [GeneratedRegex(@"\| `([^`]+)` \|$", RegexOptions.Multiline)]
    private static partial Regex CommandOfRow();
}
