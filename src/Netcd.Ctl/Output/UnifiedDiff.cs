using DiffPlex;
using DiffPlex.Chunkers;
using DiffPlex.Model;

namespace Netcd.Ctl.Output;

/// <summary>Compares two texts line by line, in the format of <c>diff -u</c>.</summary>
internal static class UnifiedDiff
{
    private const int ContextLines = 3;

    /// <summary>Enough for 7,000 changed lines. A diff that costs more to find replaces all lines that it spans.</summary>
    private const int SearchStepsMax = 25_000_000;

    private static readonly CustomFunctionChunker Lines = new(static text => text.Split('\n'));

    /// <summary>Returns the hunks, without control characters. A text that does not exist is null.</summary>
    public static List<string> Between(string? before, string? after)
    {
        if (before?.EndsWith('\n') != false && after?.EndsWith('\n') != false)
        {
            (before, after) = (before?[..^1], after?[..^1]);
        }

        var (old, now) = (before?.Split('\n') ?? [], after?.Split('\n') ?? []);
        var blocks = FindBlocks(old, now);
        var lines = new List<string>();
        for (var (first, next) = (0, 1); first < blocks.Count; next++)
        {
            if (next == blocks.Count || blocks[next].DeleteStartA - EndOf(blocks[next - 1]) > 2 * ContextLines)
            {
                lines.AddRange(FormatHunk(blocks[first..next], old, now).Select(SingleLine.Escape));
                first = next;
            }
        }

        return lines;
    }

    public static void Print(Terminal console, IEnumerable<string> lines, string indent)
    {
        foreach (var line in lines)
        {
            var color = line[0] switch
            {
                '+' => TerminalColor.Good,
                '-' => TerminalColor.Bad,
                '@' => TerminalColor.Warning,
                _ => TerminalColor.Plain,
            };
            console.Output.WriteLine(indent + console.Colorize(line, color));
        }
    }

    private static int EndOf(DiffBlock block) => block.DeleteStartA + block.DeleteCountA;

    private static List<DiffBlock> FindBlocks(string[] old, string[] now)
    {
        var head = old.AsSpan().CommonPrefixLength(now, StringComparer.Ordinal);
        var tail = Enumerable.Range(1, Math.Min(old.Length, now.Length) - head).TakeWhile(line => old[^line] == now[^line]).Count();
        var (removed, added) = (old[head..^tail], now[head..^tail]);
        if (removed is [] or [""] || added is [] or [""] || !IsSearchShort(removed, added)) // The library takes "" for no line.
        {
            return removed.Length + added.Length == 0 ? [] : [new(head, removed.Length, head, added.Length)];
        }

        var shortest = Differ.Instance.CreateDiffs(
            string.Join('\n', removed), string.Join('\n', added), ignoreWhiteSpace: false, ignoreCase: false, Lines).DiffBlocks;
        return [.. shortest.Select(Shift)];

        DiffBlock Shift(DiffBlock one) => new(head + one.DeleteStartA, one.DeleteCountA, head + one.InsertStartB, one.InsertCountB);
    }

    /// <summary>Counts the steps of Myers' search, which the library takes without a limit. They can be the square of the lines.</summary>
    private static bool IsSearchShort(string[] oldLines, string[] newLines)
    {
        var numbers = new Dictionary<string, int>(StringComparer.Ordinal);
        var (old, now) = (Array.ConvertAll(oldLines, NumberOf), Array.ConvertAll(newLines, NumberOf));
        var middle = old.Length + now.Length + 1;
        var furthest = new int[(2 * middle) + 1]; // For each diagonal, the old lines that a script of so many edits can pass.
        for (var (edits, steps) = (0, 0); ; edits++)
        {
            for (var diagonal = -edits; diagonal <= edits; diagonal += 2)
            {
                var (left, above) = (furthest[middle + diagonal - 1], furthest[middle + diagonal + 1]);
                var x = diagonal == -edits || (diagonal != edits && left < above) ? above : left + 1;
                var equal = x < old.Length && x - diagonal < now.Length ? old.AsSpan(x).CommonPrefixLength(now.AsSpan(x - diagonal)) : 0;
                furthest[middle + diagonal] = x += equal;
                if ((steps += 1 + equal) > SearchStepsMax || (x >= old.Length && x - diagonal >= now.Length))
                {
                    return steps <= SearchStepsMax;
                }
            }
        }

        int NumberOf(string line) => numbers.TryAdd(line, numbers.Count) ? numbers.Count - 1 : numbers[line];
    }

    private static List<string> FormatHunk(List<DiffBlock> blocks, string[] old, string[] now)
    {
        var (start, end) = (Math.Max(0, blocks[0].DeleteStartA - ContextLines), Math.Min(old.Length, EndOf(blocks[^1]) + ContextLines));
        var growth = blocks.Sum(static block => block.InsertCountB - block.DeleteCountA);
        var newStart = start + blocks[0].InsertStartB - blocks[0].DeleteStartA;
        List<string> lines = [$"@@ -{Span(start, end - start)} +{Span(newStart, end - start + growth)} @@"];
        foreach (var block in blocks)
        {
            Add(' ', old[start..block.DeleteStartA]);
            Add('-', old[block.DeleteStartA..(start = EndOf(block))]);
            Add('+', now[block.InsertStartB..(block.InsertStartB + block.InsertCountB)]);
        }

        Add(' ', old[start..end]);
        return lines;

        static string Span(int first, int count) => count == 1 ? $"{first + 1}" : $"{(count == 0 ? first : first + 1)},{count}";

        void Add(char sign, string[] part) => lines.AddRange(part.Select(line => $"{sign}{line}"));
    }
}
