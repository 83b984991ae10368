using Netcd.GoText;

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
        return names.Select(name => (Name: name, Edits: EditDistance.Between(text, name, swapIsOneEdit: true)))
            .Where(candidate => candidate.Edits <= limit)
            .OrderBy(candidate => candidate.Edits)
            .Select(candidate => candidate.Name)
            .FirstOrDefault();
    }
}
