using System.Collections.Immutable;
using System.Text;

namespace Netcd.Server.V2.Auth;

/// <summary>Set operations for granting and revoking roles or key patterns.</summary>
internal static class NameSet
{
    /// <summary>
    /// Adds, then removes, and sorts the result in byte order. Returns false if a name to add is present or a name to remove is absent.
    /// </summary>
    /// <param name="names">The current names. The default array counts as empty.</param>
    /// <param name="added">The names to add.</param>
    /// <param name="removed">The names to remove.</param>
    /// <param name="result">The new names, without duplicates.</param>
    /// <param name="duplicate">A name to add that is already present, or null.</param>
    /// <param name="absent">The first name to remove that is absent, or null.</param>
    public static bool TryChange(
        ImmutableArray<string> names,
        ImmutableArray<string> added,
        ImmutableArray<string> removed,
        out ImmutableArray<string> result,
        out string? duplicate,
        out string? absent)
    {
        var set = new HashSet<string>(OrEmpty(names), StringComparer.Ordinal);
        duplicate = OrEmpty(added).FirstOrDefault(name => !set.Add(name));
        absent = duplicate is null ? RemoveAll(set, removed) : null;
        result = [.. set.Order(Comparer<string>.Create(CompareBytes))];
        return duplicate is null && absent is null;
    }

    /// <summary>Whether both have the same names in the same order. An unset list differs from an empty one.</summary>
    public static bool AreSame(ImmutableArray<string> one, ImmutableArray<string> other) =>
        one.IsDefault == other.IsDefault && OrEmpty(one).SequenceEqual(OrEmpty(other));

    private static string? RemoveAll(HashSet<string> set, ImmutableArray<string> removed)
    {
        string? absent = null;
        foreach (var name in OrEmpty(removed))
        {
            if (!set.Remove(name))
            {
                absent ??= name;
            }
        }

        return absent;
    }

    private static ImmutableArray<string> OrEmpty(ImmutableArray<string> names) => names.IsDefault ? [] : names;

    private static int CompareBytes(string? one, string? other) =>
        Encoding.UTF8.GetBytes(one ?? "").AsSpan().SequenceCompareTo(Encoding.UTF8.GetBytes(other ?? ""));
}
