namespace Netcd.TestKit.Histories;

/// <summary>The content of a copy of a member's directory after it was started as a new cluster.</summary>
/// <param name="Name">The name of the copy, for reports.</param>
/// <param name="ObservedIndex">
/// The highest index (<c>X-Etcd-Index</c>) that the member had returned to clients before it was copied.
/// </param>
/// <param name="KeepsIndexes">
/// Whether it has the cluster's indexes. An etcdctl backup omits the cluster's membership writes, so all later writes get lower
/// indexes.
/// </param>
/// <param name="Keys">The keys in the copy.</param>
public sealed record RestoredCopy(string Name, ulong ObservedIndex, bool KeepsIndexes, IReadOnlyDictionary<string, KeyState> Keys);

/// <summary>
/// Checks that a restored copy equals the cluster's state at one index, and that this index is not below any that the copied member had
/// returned to a client. If the copy has different indexes, writes that compare indexes had different outcomes in it, so keys with such
/// writes are skipped.
/// </summary>
public static class RestoreChecker
{
    /// <summary>Compares a copy with the full history.</summary>
    /// <param name="copy">The restored copy.</param>
    /// <param name="events">All changes of its keys, in any order. Duplicates from several sources are allowed.</param>
    /// <param name="history">The operations, which show what may have expired in the copy.</param>
    public static Verdict Check(RestoredCopy copy, IEnumerable<WatchedEvent> events, IEnumerable<Operation> history)
    {
        ArgumentNullException.ThrowIfNull(copy);
        ArgumentNullException.ThrowIfNull(events);
        ArgumentNullException.ThrowIfNull(history);
        var operations = history.ToArray();
        var withTtl = operations.Where(operation => operation.Expires).Select(operation => (operation.Key, operation.Value)).ToHashSet();
        var skipped = operations.Where(operation => !copy.KeepsIndexes && operation.PreviousIndex > 0)
            .Select(operation => operation.Key).ToHashSet();
        var keys = copy.Keys.Where(pair => !skipped.Contains(pair.Key)).ToDictionary(StringComparer.Ordinal);
        var all = events.Where(happened => !skipped.Contains(happened.Key))
            .DistinctBy(happened => happened.Index).OrderBy(happened => happened.Index).ToArray();
        var byKey = all.ToLookup(happened => happened.Key, StringComparer.Ordinal);

        // The copy has everything up to its newest key. It may also have later writes whose keys were removed again.
        var first = keys.Select(pair => IndexOf(pair.Key, pair.Value)).Append(copy.ObservedIndex).Max();
        var violation = FindViolation(first);
        return violation is null || all.Any(happened => happened.Index > first && FindViolation(happened.Index) is null)
            ? Verdict.Good
            : new Verdict { Violation = violation };

        ulong IndexOf(string key, KeyState state) => copy.KeepsIndexes
            ? state.ModifiedIndex
            : byKey[key].LastOrDefault(happened => happened.Value == state.Value)?.Index ?? 0;

        string? FindViolation(ulong index) => byKey.Select(key => key.Key).Union(keys.Keys, StringComparer.Ordinal)
            .Select(key => Explain(key, byKey[key].LastOrDefault(happened => happened.Index <= index)))
            .FirstOrDefault(problem => problem is not null);

        string? Explain(string key, WatchedEvent? last)
        {
            var found = keys.GetValueOrDefault(key, KeyState.Absent);
            var matches = last is null || IsRemoval(last)
                ? !found.IsPresent
                : found.IsPresent
                    ? IndexOf(key, found) == last.Index && found.Value == last.Value
                    : withTtl.Contains((key, last.Value));
            return matches
                ? null
                : $"{copy.Name} holds {found} at {key} instead of what was there last: {last?.ToString() ?? "nothing"}. Its member "
                    + $"had told clients of the store up to index {copy.ObservedIndex}";
        }
    }

    private static bool IsRemoval(WatchedEvent change) => change.Action is "delete" or "compareAndDelete" or "expire";
}
