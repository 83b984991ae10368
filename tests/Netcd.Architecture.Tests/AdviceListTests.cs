using System.Text.RegularExpressions;

namespace Netcd.Architecture.Tests;

/// <summary><c>Advice.txt</c> lists each message of the two programs that tells the operator to do something.</summary>
/// <remarks>It finds a message by an imperative at the start of a clause, so it also lists some texts that are no advice.</remarks>
public sealed partial class AdviceListTests
{
    private const string Harmless = "-";
    private const string NotFollowed = "not followed";
    private const string Separator = " | ";

    /// <summary>The one advice that no test can follow: it begins with the start of an etcd that is newer than any release.</summary>
    private const string NeedsUnreleasedEtcd = "netcd takes over clusters up to version";

    private const string Verbs = "add|allow|back up|bring|change|check|choose|compact|copy|correct|create|delete|enlarge|fix|free|give|"
        + "keep|leave|let|lower|make|mount|move|omit|promote|put|raise|remove|rename|renew|repeat|replace|restart|restore|rotate|run|"
        + "save|set|start|stop|take|turn|unset|upgrade|use|wait|wipe|write";

    private const string Hole = """\{(?:[^{}"]|"(?:[^"\\\n]|\\.)*"|\{[^{}]*\})*\}""";
    private const string Literal = """(?:\$"(?:[^"\\{\n]|\\.|\{\{|""" + Hole + """)*"|"(?:[^"\\\n]|\\.)*")""";

    private static readonly string ListFile = Path.Combine(Repository.Root, "tests", "Netcd.Architecture.Tests", "Advice.txt");

    [Fact]
    public void The_list_has_every_advising_message_and_no_other()
    {
        var marks = ReadList().ToLookup(static line => line.Text, static line => line.Mark);
        var messages = FindMessages();
        if (Environment.GetEnvironmentVariable("NETCD_REWRITE") == "1")
        {
            File.WriteAllLines(ListFile, [
                .. File.ReadAllLines(ListFile).TakeWhile(IsComment),
                .. messages.Select(message => string.Join(
                    Separator, marks[message.Text].FirstOrDefault(TouchesData().IsMatch(message.Text) ? NotFollowed : Harmless),
                    message.Type, message.Text))]);
        }

        var different = ReadList().Select(static line => line.Text).ToHashSet();
        different.SymmetricExceptWith(messages.Select(static message => message.Text));
        Assert.True(
            different.Count == 0,
            "Run NETCD_REWRITE=1 dotnet test tests/Netcd.Architecture.Tests --filter AdviceListTests, and check the marks of these:\n"
                + string.Join('\n', different));
    }

    [Fact]
    public void All_advice_that_touches_data_or_membership_is_followed() => Assert.All(
        ReadList().Where(static line => line.Mark == NotFollowed),
        static line => Assert.True(
            line.Text.StartsWith(NeedsUnreleasedEtcd, StringComparison.Ordinal),
            $"Write a test that provokes this message and follows it, and name that in Advice.txt: {line.Text}"));

    [Fact]
    public void Every_test_that_the_list_names_exists()
    {
        var declared = Repository.Projects.Where(static project => !project.IsSource).SelectMany(static project => project.SourceFiles)
            .SelectMany(static file => TestMethod().Matches(File.ReadAllText(file))).Select(static match => match.Groups[1].Value)
            .ToHashSet();

        Assert.All(
            ReadList().Select(static line => line.Mark).Except([Harmless, NotFollowed]),
            name => Assert.True(declared.Contains(name), name));
    }

    private static bool IsComment(string line) => line.StartsWith('#');

    private static List<(string Mark, string Text)> ReadList() =>
    [
        .. File.ReadLines(ListFile).SkipWhile(IsComment).Select(static line => line.Split(Separator, count: 3))
            .Select(static fields => (fields[0], fields[2])),
    ];

    /// <summary>Joins the literals of each concatenation, and empties their holes, so that a rename changes no line.</summary>
    private static List<(string Type, string Text)> FindMessages() =>
    [
        .. (from project in Repository.Projects
            where project.IsSource
            from file in project.SourceFiles
            where OfPrograms().IsMatch(Path.GetRelativePath(Repository.Root, file).Replace('\\', '/'))
            from token in Token().Matches(File.ReadAllText(file))
            let text = string.Concat(token.Groups["literal"].Captures.Select(static literal => TextOf(literal.Value))).Trim()
            where Imperative().IsMatch(text)
            select (Type: Path.GetFileNameWithoutExtension(file), Text: text))
            .Distinct().OrderBy(static message => message.Type, StringComparer.Ordinal)
            .ThenBy(static message => message.Text, StringComparer.Ordinal),
    ];

    private static string TextOf(string literal) => literal[0] == '$' ? Interpolation().Replace(literal[2..^1], "{}") : literal[1..^1];

    /// <summary>Leaves out the packages, and the pages of help.</summary>
    [GeneratedRegex(@"^src/(Netcd|Netcd\.Ctl|internal)/(?!.*(Help|CommandMap))")]
    private static partial Regex OfPrograms();

    /// <summary>Comments, characters and raw strings are matched only to be skipped.</summary>
    [GeneratedRegex($"//.*|'\\\\?.'|\\$*\"\"\"(?s:.*?)\"\"\"|(?<literal>{Literal})(?:\\s*\\+\\s*(?<literal>{Literal}))*")]
    private static partial Regex Token();

    [GeneratedRegex(@"\]\s+(?://.*\s+)?public (?:async )?(?:Task|void) (\w+)\(")]
    private static partial Regex TestMethod();

    [GeneratedRegex(Hole)]
    private static partial Regex Interpolation();

    [GeneratedRegex($@"(?:[.;:,] +|\\n|\(|\b(?:or|[Tt]hen|Otherwise) |^(?=[A-Z]))(?i:{Verbs}) ")]
    private static partial Regex Imperative();

    [GeneratedRegex(@"(?i)\b(delete|remove|move|restore|wipe|replace)\b|force-new|rejoin|member add|salvage|initial-cluster-state")]
    private static partial Regex TouchesData();
}
