namespace Netcd.TestKit.Histories;

/// <summary>
/// Checks that indexes form one sequence across all keys. No two writes share an index, and no operation takes effect below an index
/// that was observed before it started.
/// </summary>
internal static class IndexOrder
{
    public static string? FindViolation(IReadOnlyCollection<Operation> history) =>
        FindDuplicate(history) ?? FindRegression(history);

    private static string? FindDuplicate(IEnumerable<Operation> history)
    {
        Dictionary<ulong, Operation> writes = [];
        foreach (var write in history.Where(operation => operation.IsAcknowledgedWrite && operation.Outcome.Index != 0))
        {
            if (!writes.TryAdd(write.Outcome.Index, write))
            {
                return ViolationReport.Of($"Two writes at index {write.Outcome.Index}:", [writes[write.Outcome.Index], write]);
            }
        }

        return null;
    }

    private static string? FindRegression(IEnumerable<Operation> history)
    {
        var indexed = history.Where(operation => ObservedIndex(operation) != 0).ToArray();
        using var returns = ((IEnumerable<Operation>)indexed.OrderBy(operation => operation.ReturnedAt)).GetEnumerator();
        var hasReturn = returns.MoveNext();
        Operation? highest = null;
        foreach (var operation in indexed.OrderBy(operation => operation.InvokedAt))
        {
            while (hasReturn && returns.Current.ReturnedAt < operation.InvokedAt)
            {
                highest = highest is null || ObservedIndex(returns.Current) > ObservedIndex(highest) ? returns.Current : highest;
                hasReturn = returns.MoveNext();
            }

            if (highest is not null && IsBehind(operation, ObservedIndex(highest)))
            {
                return ViolationReport.Of(
                    $"An index that is behind what was told before (at least {ObservedIndex(highest)}):", [highest, operation]);
            }
        }

        return null;
    }

    // Returns the highest index that the client learned from the response.
    private static ulong ObservedIndex(Operation operation)
    {
        var outcome = operation.Outcome;
        return outcome.Kind == OutcomeKind.Unknown
            ? 0
            : Math.Max(Math.Max(outcome.Index, outcome.StoreIndex), outcome.Before?.ModifiedIndex ?? 0);
    }

    private static bool IsBehind(Operation operation, ulong floor)
    {
        var outcome = operation.Outcome;
        return outcome.Index != 0 ? outcome.Index <= floor : outcome.StoreIndex != 0 && outcome.StoreIndex < floor;
    }
}
