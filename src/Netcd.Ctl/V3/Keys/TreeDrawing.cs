using Netcd.Ctl.Output;

namespace Netcd.Ctl.V3.Keys;

/// <summary>Draws v3 keys as a tree, in which each slash ends a directory.</summary>
internal static class TreeDrawing
{
    /// <summary>The rest of a deeper key stays in one name, since each level indents all lines below it.</summary>
    private const int LevelsMax = 32;

    /// <param name="directory">The prefix of all keys.</param>
    /// <param name="keys">In ascending order.</param>
    public static List<string> Draw(string directory, string[] keys)
    {
        List<string> lines = [directory == "" ? "." : SingleLine.Escape(directory)];
        DrawLevel(keys, directory.Length, indent: "", LevelsMax, lines);
        return lines;
    }

    private static void DrawLevel(ReadOnlySpan<string> keys, int start, string indent, int levels, List<string> lines)
    {
        keys = keys is [var own, .. var below] && own.Length == start ? below : keys; // The directory's own name is a key too.
        while (keys is [var first, ..])
        {
            var slash = levels > 1 ? first.IndexOf('/', Math.Max(start, 1)) : -1;
            var path = slash < 0 ? first : first[..(slash + 1)];
            var count = 1;
            while (slash >= 0 && count < keys.Length && keys[count].StartsWith(path, StringComparison.Ordinal))
            {
                count++;
            }

            var isLast = count == keys.Length;
            lines.Add($"{indent}{(isLast ? "└── " : "├── ")}{SingleLine.Escape(path[start..])}");
            DrawLevel(keys[..count], path.Length, indent + (isLast ? "    " : "│   "), levels - 1, lines);
            keys = keys[count..];
        }
    }
}
