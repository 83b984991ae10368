using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>One difference between a cluster's current keys and the desired keys.</summary>
/// <param name="Before">The current entry; null if there is none.</param>
/// <param name="After">The desired entry; null to delete it.</param>
internal sealed record SubtreeChange(SubtreeEntry? Before, SubtreeEntry? After)
{
    /// <summary>Whether it only writes the value of one key, and so can run in parallel with others.</summary>
    public bool IsValueWrite => After is { IsDirectory: false } && Before is not { IsDirectory: true };

    /// <summary>Whether it deletes a key rather than a directory. These can also run in parallel, before all other changes.</summary>
    public bool IsValueDeletion => After is null && Before is { IsDirectory: false };

    /// <summary>Whether the path follows a v3 prefix directly, instead of lying in a v2 directory.</summary>
    public bool IsV3 { get; init; }

    public string Path => (After ?? Before)!.Path;

    /// <summary>Computes the changes in an order in which they can be applied: deletions first, children before their parents.</summary>
    /// <param name="existing">The current entries.</param>
    /// <param name="wanted">The desired entries.</param>
    /// <param name="prune">Whether to delete entries that are not desired.</param>
    public static IReadOnlyList<SubtreeChange> Diff(
        IReadOnlyList<SubtreeEntry> existing, IReadOnlyList<SubtreeEntry> wanted, bool prune)
    {
        // Such names can be neither told apart nor written.
        (existing, wanted) = ([.. existing.Where(HasName)], [.. wanted.Where(HasName)]);
        var before = existing.ToDictionary(entry => entry.Path, StringComparer.Ordinal);
        var after = wanted.ToDictionary(entry => entry.Path, StringComparer.Ordinal);
        var removals = prune
            ? Removals(existing, wanted, after).OrderByDescending(entry => entry.Path, StringComparer.Ordinal)
                .Select(entry => new SubtreeChange(entry, After: null))
            : [];
        var writes = wanted
            .Concat(prune ? PermanentParents(wanted, before, after) : [])
            .Where(entry => !entry.IsUnreadable && before.GetValueOrDefault(entry.Path)?.IsSameAs(entry) != true)
            .Select(entry => new SubtreeChange(before.GetValueOrDefault(entry.Path), entry));
        return [.. removals, .. writes];

        static bool HasName(SubtreeEntry entry) => !InvalidUtf8.IsIn(entry.Path);
    }

    /// <summary>Returns the full key, for a subtree rooted at <paramref name="top"/>.</summary>
    public string FullKey(string top) => IsV3 ? top + Path : $"{top.TrimEnd('/')}/{Path}".TrimEnd('/');

    /// <summary>Formats the change as one line: <c>+</c> for added, <c>~</c> for modified, <c>-</c> for deleted.</summary>
    public string Describe(string top)
    {
        var key = SingleLine.Escape(FullKey(top));
        return (Before, After) switch
        {
            (null, { } added) => $"+ {key}{Text(added)}",
            ({ } removed, null) => $"- {key}{Text(removed)}",
            var (old, changed) => $"~ {key}{Text(old!)} ->{Text(changed!).Replace(" =", "", StringComparison.Ordinal)}",
        };
    }

    /// <summary>Returns the entries that are not desired, and the directories that their deletion leaves empty.</summary>
    private static IEnumerable<SubtreeEntry> Removals(
        IReadOnlyList<SubtreeEntry> existing, IReadOnlyList<SubtreeEntry> wanted, Dictionary<string, SubtreeEntry> after)
    {
        var directories = wanted.SelectMany(entry => V2Paths.ParentsOf(entry.Path))
            .Concat(wanted.Where(entry => entry.IsDirectory).Select(entry => entry.Path))
            .ToHashSet(StringComparer.Ordinal);
        var removed = existing
            .Where(entry => entry.Path.Length > 0 && !after.ContainsKey(entry.Path)
                && !(entry.IsDirectory && directories.Contains(entry.Path)))
            .ToArray();
        var emptied = removed.SelectMany(entry => V2Paths.ParentsOf(entry.Path)).Except(directories)
            .Except(removed.Select(entry => entry.Path));
        return removed.Concat(emptied.Select(path => new SubtreeEntry(path, Value: null, TimeToLive: null)));
    }

    /// <summary>Returns the directories that have a TTL and should have none. Permanent ones with keys have no entry.</summary>
    private static IEnumerable<SubtreeEntry> PermanentParents(
        IReadOnlyList<SubtreeEntry> wanted, Dictionary<string, SubtreeEntry> before, Dictionary<string, SubtreeEntry> after) =>
        wanted.SelectMany(entry => V2Paths.ParentsOf(entry.Path)).Except(after.Keys)
            .Where(path => before.GetValueOrDefault(path) is { IsDirectory: true, TimeToLive: not null })
            .Select(path => new SubtreeEntry(path, Value: null, TimeToLive: null));

    private static string Text(SubtreeEntry entry) =>
        (entry.IsDirectory ? "/" : $" = {Truncate(SingleLine.Escape(entry.Value!))}")
        + (entry.TimeToLive is { } seconds ? $" ({seconds} s)" : "");

    private static string Truncate(string line)
    {
        const int LengthMax = 60;
        return line.Length > LengthMax
            ? $"{line[..(char.IsLowSurrogate(line[LengthMax]) ? LengthMax - 1 : LengthMax)]}... ({line.Length} characters)"
            : line;
    }
}
