using System.Globalization;

namespace Netcd.Disk.Objects.Reading;

/// <summary>Lists a large folder in several ranges at once. A store sends only a thousand names for each request.</summary>
/// <remarks>
/// The names of a folder count up in hexadecimal, so its first page suggests where the later ones begin. A wrong guess costs only time.
/// </remarks>
internal static class ParallelListing
{
    private const int PageNames = 1000;
    private const int Ranges = 16;

    /// <summary>The digits of a name that a guess uses. Their sums fit in 64 bits.</summary>
    private const int Digits = 14;

    /// <param name="scan">Lists the names after one.</param>
    /// <param name="after">Only later names are listed.</param>
    public static List<ListedObject> Of(Func<string, IEnumerable<ListedObject>> scan, string after)
    {
        var names = scan(after).Take(PageNames + 1).ToList(); // A folder of segments has exactly one page.
        for (var isComplete = names.Count <= PageNames; !isComplete;)
        {
            var starts = GuessStarts(names[^PageNames].Name, names[^1].Name);
            var ranges = starts.Select((start, i) => Task.Factory.StartNew(
                () => ListRange(scan(start), end: starts.ElementAtOrDefault(i + 1)),
                CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)).ToList();

            // The first range that sees the folder's end is the last. Names of a later one were added since, perhaps not alone.
            for (var i = 0; i < ranges.Count && !isComplete; i++)
            {
                (var found, isComplete) = ranges[i].GetAwaiter().GetResult();
                names.AddRange(found);
            }
        }

        names.Sort(static (left, right) => string.CompareOrdinal(left.Name, right.Name));
        return names;
    }

    /// <summary>Lists up to and including a name. Without one, it lists a page.</summary>
    private static (List<ListedObject> Names, bool IsLast) ListRange(IEnumerable<ListedObject> listing, string? end)
    {
        var names = new List<ListedObject>();
        foreach (var found in listing)
        {
            if (end is not null && string.CompareOrdinal(found.Name, end) > 0)
            {
                return (names, IsLast: false);
            }

            names.Add(found);
            if (end is null && names.Count == PageNames)
            {
                return (names, IsLast: false);
            }
        }

        return (names, IsLast: true);
    }

    /// <summary>Returns ascending names from the last of a page on, with a little less than a page between them.</summary>
    private static List<string> GuessStarts(string first, string last)
    {
        const int CarryDigits = 3;
        var differsAt = first.AsSpan().CommonPrefixLength(last);
        var at = differsAt;
        while (at > 0 && differsAt - at < CarryDigits && char.IsAsciiHexDigitLower(last[at - 1]))
        {
            at--;
        }

        var step = (NumberAt(last, at) - NumberAt(first, at)) / 10 * 9;
        return
        [
            last,
            .. Enumerable.Range(1, Ranges - 1).Select(i => NumberAt(last, at) + (i * step))
                .Where(static number => number >> (4 * Digits) == 0)
                .Select(number => last[..at] + number.ToString($"x{Digits}", CultureInfo.InvariantCulture))
                .Where(start => string.CompareOrdinal(start, last) > 0).Distinct().Order(StringComparer.Ordinal),
        ];
    }

    private static long NumberAt(string name, int at) => long.Parse(
        string.Concat(name.Skip(at).TakeWhile(char.IsAsciiHexDigitLower).Take(Digits)).PadRight(Digits, '0'),
        NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
}
