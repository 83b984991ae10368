namespace Netcd.Flags;

/// <summary>Suggests the closest name for a typo.</summary>
internal static class NearestName
{
    private const int EditsMax = 2;
    private const int LettersPerEditMin = 3; // Otherwise a short word would match everything.

    /// <summary>Returns the name with the smallest case-insensitive edit distance, or null if none is close.</summary>
    public static string? Find(string typed, IEnumerable<string> names)
    {
        var text = typed.ToLowerInvariant();
        var limit = Math.Min(EditsMax, text.Length / LettersPerEditMin);
        return names.Select(name => (Name: name, Edits: EditDistance(text, name)))
            .Where(candidate => candidate.Edits <= limit)
            .OrderBy(candidate => candidate.Edits)
            .Select(candidate => candidate.Name)
            .FirstOrDefault();
    }

    /// <summary>Computes the Damerau-Levenshtein distance: insertions, deletions, substitutions and adjacent transpositions.</summary>
    private static int EditDistance(string from, string to)
    {
        int[] beforeLast = [];
        int[] last = [.. Enumerable.Range(0, to.Length + 1)];
        for (var i = 1; i <= from.Length; i++)
        {
            var row = new int[to.Length + 1];
            row[0] = i;
            for (var j = 1; j <= to.Length; j++)
            {
                var change = last[j - 1] + (from[i - 1] == to[j - 1] ? 0 : 1);
                row[j] = Math.Min(change, 1 + Math.Min(last[j], row[j - 1]));
                if (i > 1 && j > 1 && from[i - 1] == to[j - 2] && from[i - 2] == to[j - 1])
                {
                    row[j] = Math.Min(row[j], 1 + beforeLast[j - 2]);
                }
            }

            (beforeLast, last) = (last, row);
        }

        return last[to.Length];
    }
}
