using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tests.Past;

public sealed class UnifiedDiffTests
{
    [Theory]
    [InlineData("1\n2\n3\n4\n5\n6\n7\n8\n9\n", "a\n2\n3\n4\n5\n6\n7\n8\n", "@@ -1,4 +1,4 @@|-1|+a| 2| 3| 4|@@ -6,4 +6,3 @@| 6| 7| 8|-9")]
    [InlineData(null, "a\n", "@@ -0,0 +1 @@|+a")]
    [InlineData("a", "a\n", "@@ -1 +1,2 @@| a|+")]
    [InlineData("a", "a\r\u001b[2J", "@@ -1 +1 @@|-a|+a\\n\\x1b[2J")]
    [InlineData("a", "a\u202eb\u200f", "@@ -1 +1 @@|-a|+a\\u202eb\u200f")]
    [InlineData("a", "a", "")]
    public void It_has_the_format_of_diff_u(string? before, string? after, string lines) =>
        Assert.Equal(lines, string.Join('|', UnifiedDiff.Between(before, after)));

    [Fact]
    public void Repeated_lines_that_are_dealt_anew_are_replaced_as_a_whole()
    {
        var random = new Random(1);

        var lines = UnifiedDiff.Between($"a\n{Deal()}\na", $"b\n{Deal()}\nb");

        Assert.Equal(["@@ -1,65538 +1,65538 @@"], lines.Where(static line => line[0] is '@' or ' '));

        string Deal() => string.Join('\n', Enumerable.Range(0, 65_536).Select(_ => random.Next(16)));
    }

    [Fact]
    public void A_few_changes_among_many_repeated_lines_are_shown_alone()
    {
        string[] old = [.. Enumerable.Range(0, 65_536).Select(static line => $"{line % 16}")];

        var lines = UnifiedDiff.Between(
            string.Join('\n', old), string.Join('\n', old.Select(static (text, line) => line % 1_000 == 500 ? "new" : text)));

        Assert.Equal(2 * 66, lines.Count(static line => line[0] is '+' or '-'));
    }

    [Theory]
    [InlineData(1, 300, 40, 4)]
    [InlineData(2, 1, 30_000, 30_000)] // It is too long for the search of the shortest.
    public void Its_hunks_turn_the_old_text_into_the_new(int seed, int rounds, int linesMax, int words)
    {
        var random = new Random(seed);
        for (var round = 0; round < rounds; round++)
        {
            List<string> old = [.. Enumerable.Range(0, random.Next(linesMax / 2, linesMax)).Select(_ => Word()), "end"];
            List<string> now = [.. old[..^1].SelectMany(Change), "end"];
            var (patched, position) = (new List<string>(), 0);

            foreach (var line in UnifiedDiff.Between(string.Join('\n', old), string.Join('\n', now)))
            {
                if (Regex.Match(line, @"^@@ -(\d+)\S* \+(\d+)") is { Success: true } hunk)
                {
                    patched.AddRange(old[position..(position = int.Parse(hunk.Groups[1].Value, CultureInfo.InvariantCulture) - 1)]);
                    Assert.Equal($"{patched.Count + 1}", hunk.Groups[2].Value);
                    continue;
                }

                Assert.True(line[0] == '+' || old[position++] == line[1..]);
                patched.AddRange(line[0] == '-' ? [] : [line[1..]]);
            }

            Assert.Equal(now, patched.Concat(old[position..]));
        }

        string Word() => $"{random.Next(words):#}";

        string[] Change(string line) => random.Next(10) switch { 0 => [], 1 => [Word()], 2 => [line, Word()], _ => [line] };
    }
}
