using System.Globalization;

namespace Netcd.TestKit.Histories;

/// <summary>
/// Uses watch events to resolve indeterminate operations: whether they took effect, and at which index. Without this, a long history
/// with many of them is too expensive to check.
/// </summary>
public static class WatchedOutcomes
{
    /// <summary>
    /// The return time of a resolved operation: later than all others, but finite, so that the operation must take effect.
    /// </summary>
    private const long AfterAll = long.MaxValue - 1;

    /// <summary>
    /// Returns the history with the outcomes that a watch reveals. Drops indeterminate writes that the watch would have seen and did
    /// not.
    /// </summary>
    /// <param name="history">No two writes of a key have the same value, except for retries of one write.</param>
    /// <param name="watches">
    /// Watches of the same keys. Nothing is resolved unless one of them covers index 1 to the last index in any response.
    /// </param>
    public static IReadOnlyCollection<Operation> Resolve(IReadOnlyCollection<Operation> history, IEnumerable<RecordedWatch> watches)
    {
        ArgumentNullException.ThrowIfNull(history);
        ArgumentNullException.ThrowIfNull(watches);
        return FindComplete(history, watches) is { } complete
            ? [.. history.GroupBy(operation => operation.Key, StringComparer.Ordinal).SelectMany(
                key => KeyOperations.Of([.. key], complete).Resolve())]
            : history;
    }

    /// <summary>
    /// Detects events of a complete watch that no operation caused, or that repeat a single operation. No other checker does.
    /// </summary>
    public static Verdict Check(IReadOnlyCollection<Operation> history, IEnumerable<RecordedWatch> watches)
    {
        ArgumentNullException.ThrowIfNull(history);
        ArgumentNullException.ThrowIfNull(watches);
        return FindComplete(history, watches) is { } complete
            && history.GroupBy(operation => operation.Key, StringComparer.Ordinal)
                .SelectMany(key => KeyOperations.Of([.. key], complete).Unexplained)
                .FirstOrDefault() is { } unexplained
            ? new Verdict
            {
                Violation = string.Create(
                    CultureInfo.InvariantCulture, $"{complete.Name} showed what no operation explains: {unexplained}"),
            }
            : Verdict.Good;
    }

    private static RecordedWatch? FindComplete(IReadOnlyCollection<Operation> history, IEnumerable<RecordedWatch> watches)
    {
        var lastIndex = history.Select(operation => Math.Max(operation.Outcome.Index, operation.Outcome.Before?.ModifiedIndex ?? 0))
            .DefaultIfEmpty().Max();
        return watches.FirstOrDefault(watch => watch.From == 1 && watch.CompleteTo >= lastIndex);
    }

    /// <summary>The operations of one key: the completed ones, and the indeterminate ones with those that a watch resolved.</summary>
    private sealed record KeyOperations(
        Operation[] Completed, Operation[] Unresolvable, List<Operation> Resolved, List<WatchedEvent> Unexplained)
    {
        public static KeyOperations Of(Operation[] operations, RecordedWatch watch)
        {
            var completed = operations.Where(operation => operation.Outcome.Kind != OutcomeKind.Unknown).ToArray();
            var indeterminate = operations.Where(operation => operation.Outcome.Kind == OutcomeKind.Unknown && operation.IsWrite).ToList();
            // Refreshes produce no watch event.
            var unresolvable = indeterminate.Where(operation => operation.Kind == OperationKind.Refresh).ToArray();
            var acknowledgedIndexes = completed.Where(operation => operation.IsAcknowledgedWrite)
                .Select(operation => operation.Outcome.Index).ToHashSet();
            var key = new KeyOperations(completed, unresolvable, [], []);
            foreach (var shown in watch.Events.Where(
                change => change.Key == operations[0].Key && change.Action != "expire" && !acknowledgedIndexes.Contains(change.Index)))
            {
                // Deletions are indistinguishable, so any of the same kind may have caused the event. The earliest one allows the most
                // orders. Its condition is known only if it is the sole candidate.
                var candidates = indeterminate.Where(operation => CanHaveCaused(operation, shown))
                    .OrderBy(operation => operation.InvokedAt).ToArray();
                if (candidates is not [var cause, ..])
                {
                    key.Unexplained.Add(shown);
                    continue;
                }

                indeterminate.Remove(candidates[^1]);
                key.Resolved.Add((candidates.Length == 1
                    ? cause : cause with { Kind = Unconditional(cause.Kind), PreviousValue = null, PreviousIndex = 0 }) with
                {
                    ReturnedAt = AfterAll,
                    Outcome = Outcome.Written(shown.Index),
                });
            }

            return key;
        }

        public IEnumerable<Operation> Resolve() => [.. Completed, .. Unresolvable, .. Resolved];

        private static bool CanHaveCaused(Operation operation, WatchedEvent shown) =>
            operation.Kind != OperationKind.Refresh && operation.Value == shown.Value && WatchedEvent.Of(operation).Action == shown.Action;

        private static OperationKind Unconditional(OperationKind kind) =>
            kind == OperationKind.CompareAndDelete ? OperationKind.Delete : kind;
    }
}
