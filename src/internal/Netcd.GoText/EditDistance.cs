namespace Netcd.GoText;

/// <summary>Measures how far a typed word is from a name, for suggestions.</summary>
public static class EditDistance
{
    /// <summary>Counts the insertions, deletions and substitutions that turn one word into the other (Levenshtein).</summary>
    /// <param name="from">One word.</param>
    /// <param name="to">The other.</param>
    /// <param name="swapIsOneEdit">Whether two swapped neighbours count once (Damerau). For etcdctl's suggestions they count twice.</param>
    public static int Between(string from, string to, bool swapIsOneEdit)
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
                if (swapIsOneEdit && i > 1 && j > 1 && from[i - 1] == to[j - 2] && from[i - 2] == to[j - 1])
                {
                    row[j] = Math.Min(row[j], 1 + beforeLast[j - 2]);
                }
            }

            (beforeLast, last) = (last, row);
        }

        return last[to.Length];
    }
}
