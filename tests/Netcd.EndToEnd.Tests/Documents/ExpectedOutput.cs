using System.Text.RegularExpressions;

namespace Netcd.EndToEnd.Tests.Documents;

/// <summary>
/// All that a block of commands prints, as the <c>text output</c> block after it shows it. Three dots stand for any part of a line, and
/// on a line of their own for any lines.
/// </summary>
internal sealed record ExpectedOutput(string Text)
{
    private const string Dots = "...";

    public int LinesMin => Lines.Count(line => line != Dots);

    private string[] Lines => Text.Split('\n')[..^1];

    public bool Matches(string printed)
    {
        var lines = Lines.Select(line => line == Dots ? "(.*\n)*" : $"{string.Join(".*", line.Split(Dots).Select(Regex.Escape))}\n");
        return Regex.IsMatch(printed, $@"\A{string.Concat(lines)}\z");
    }
}
