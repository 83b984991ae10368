namespace Netcd.Ctl.Printing;

/// <summary>A table as etcd's releases draw it: centered headings, right-aligned cells that wrap at 30 columns.</summary>
internal sealed record TextTable(IReadOnlyList<string> Headings, IReadOnlyList<string[]> Rows)
{
    private const int WrapColumns = 30;
    private const int OverflowPenalty = 100_000;

    /// <param name="hasBoxLines">Whether the borders are box-drawing characters, as from 3.7 on, and not ASCII.</param>
    public IEnumerable<string> Draw(bool hasBoxLines)
    {
        var cells = Rows.Select(row => row.Select(Wrap).ToArray()).ToArray();
        var widths = Headings.Select((heading, column) => cells
            .SelectMany(row => row[column].Select(WidthOf))
            .Concat(Rows.Select(row => Math.Min(WidthOf(row[column]), WrapColumns)))
            .Append(heading.Length).Max()).ToArray();
        var (dash, bar) = hasBoxLines ? ('─', '│') : ('-', '|');
        yield return Border(hasBoxLines ? "┌┬┐" : "+++");
        yield return Join(Headings.Select((heading, column) =>
            heading.ToUpperInvariant().PadLeft((widths[column] + heading.Length) / 2).PadRight(widths[column])));
        yield return Border(hasBoxLines ? "├┼┤" : "+++");
        foreach (var row in cells)
        {
            foreach (var line in Enumerable.Range(0, row.Max(cell => cell.Count)))
            {
                yield return Join(row.Select(cell => cell.ElementAtOrDefault(line) ?? "")
                    .Select((text, column) => new string(' ', widths[column] - WidthOf(text)) + text));
            }
        }

        yield return Border(hasBoxLines ? "└┴┘" : "+++");

        string Border(string joints) =>
            $"{joints[0]}{string.Join(joints[1], widths.Select(width => new string(dash, width + 2)))}{joints[2]}";

        string Join(IEnumerable<string> texts) => $"{bar} {string.Join($" {bar} ", texts)} {bar}";
    }

    /// <summary>Counts terminal columns. East Asian characters and emoji take two.</summary>
    private static int WidthOf(string text) => text.EnumerateRunes().Sum(rune => rune.Value
        is (>= 0x1100 and <= 0x115F) or (>= 0x2E80 and <= 0xA4CF) or (>= 0xAC00 and <= 0xD7A3) or (>= 0xF900 and <= 0xFAFF)
        or (>= 0xFF01 and <= 0xFF60) or (>= 0x1F300 and <= 0x1FAFF) or (>= 0x20000 and <= 0x3FFFD) ? 2 : 1);

    /// <summary>Breaks a cell at spaces, minimizing the sum of the squared gaps at the ends of all lines but the last.</summary>
    private static List<string> Wrap(string cell)
    {
        var words = cell.Split(' ', '\n');
        var limit = Math.Max(WrapColumns, words.Max(WidthOf));
        var (cost, lineEnd) = (new long[words.Length + 1], new int[words.Length]);
        for (var start = words.Length - 1; start >= 0; start--)
        {
            var fits = WidthOf(string.Join(' ', words[start..])) <= limit;
            (cost[start], lineEnd[start]) = (fits ? 0 : long.MaxValue, words.Length);
            for (var end = start + 1; !fits && end < words.Length; end++)
            {
                long gap = limit - WidthOf(string.Join(' ', words[start..end]));
                var total = (gap * gap) + cost[end] + (gap < 0 ? OverflowPenalty : 0);
                (cost[start], lineEnd[start]) = total < cost[start] ? (total, end) : (cost[start], lineEnd[start]);
            }
        }

        var lines = new List<string>();
        for (var start = 0; start < words.Length; start = lineEnd[start])
        {
            lines.Add(string.Join(' ', words[start..lineEnd[start]]));
        }

        return lines;
    }
}
