using System.Text;
using System.Text.RegularExpressions;

namespace Netcd.EndToEnd.Tests.Documents;

/// <summary>
/// A page of the manual, and the commands that it tells its readers to paste: its blocks of <c>sh</c>, and tables of what to do.
/// </summary>
/// <remarks>Blocks of <c>sh server</c> change the machine on which they run; the tests of <c>Installing/</c> do what they say.</remarks>
internal sealed partial class Page(string name)
{
    /// <summary>The root of this repository, found upwards from the test.</summary>
    public static string Repository { get; } = FindRepository();

    /// <summary>Pages with commands, by their paths in the repository.</summary>
    public static IEnumerable<string> Names =>
        Directory.EnumerateFiles(Path.Combine(Repository, "docs"), "*.md", SearchOption.AllDirectories)
            .Concat(
                from folder in Directory.EnumerateDirectories(Path.Combine(Repository, "tests")).Concat(["", "bench", "tests"])
                select Path.Combine(Repository, folder, "README.md"))
            .Where(File.Exists)
            .Select(file => Path.GetRelativePath(Repository, file))
            .Where(name => new Page(name).Blocks.Count > 0)
            .Order(StringComparer.Ordinal);

    /// <summary>What it has others do because the commands take too long.</summary>
    public IEnumerable<StandIn> StandIns => Blocks.SelectMany(block => block.Split('\n')).Select(StandIn.Find).OfType<StandIn>();

    /// <summary>The headings above commands that change the machine.</summary>
    public IEnumerable<string> HeadingsForServers => ServerBlock().Matches(Text).Select(block => block.Groups[1].Value);

    private string Text { get; } = File.ReadAllText(Path.Combine(Repository, name));

    private IReadOnlyList<string> Blocks =>
    [
        .. TableOfCommands().Matches(Text).Select(table => string.Concat(
            CommandOfRow().Matches(table.Value).Select(row => $"{row.Groups[1].Value}\n"))),
        .. ShellBlock().Matches(Text).Select(block => block.Groups[1].Value),
    ];

    /// <summary>One script of all blocks in their order; its output says where each begins.</summary>
    public string ToScript()
    {
        var script = new StringBuilder();
        foreach (var (number, block) in Blocks.Index())
        {
            script.Append($"echo '== {name}, block {number + 1} =='\n");
            script.AppendJoin('\n', block.Split('\n').Select(line => StandIn.Find(line)?.Replace(line) ?? StatusInComment().Replace(line, "answers $2 $1")));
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

    /// <summary>A request whose comment begins with the status of the answer.</summary>
    [GeneratedRegex(@"^(curl .*# ([1-5]\d\d)\b)")]
    private static partial Regex StatusInComment();

    [GeneratedRegex("^```sh\n(.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex ShellBlock();

    [GeneratedRegex("^## ([^\n]+)\n(?:(?!^## ).*\n)*? *```sh server$", RegexOptions.Multiline)]
    private static partial Regex ServerBlock();

    [GeneratedRegex(@"^\| To do \| Command \|\n(\|.*\n)+", RegexOptions.Multiline)]
    private static partial Regex TableOfCommands();

    [GeneratedRegex(@"\| `([^`]+)` \|$", RegexOptions.Multiline)]
    private static partial Regex CommandOfRow();
}
