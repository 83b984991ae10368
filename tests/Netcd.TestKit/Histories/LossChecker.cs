namespace Netcd.TestKit.Histories;

/// <summary>
/// Checks the final state against a history: each acknowledged write is present, or was overwritten or deleted by a later one.
/// </summary>
public static class LossChecker
{
    /// <summary>Checks the keys of a history.</summary>
    /// <param name="history">At least all operations that changed these keys.</param>
    /// <param name="stored">The state after all operations returned. A key that is not listed is absent.</param>
    public static Verdict Check(IReadOnlyCollection<Operation> history, IReadOnlyDictionary<string, KeyState> stored)
    {
        ArgumentNullException.ThrowIfNull(history);
        ArgumentNullException.ThrowIfNull(stored);
        foreach (var key in history.Where(operation => operation.IsWrite).GroupBy(operation => operation.Key, StringComparer.Ordinal))
        {
            var found = stored.GetValueOrDefault(key.Key, KeyState.Absent);
            if (FindViolation(found, [.. key]) is { } violation)
            {
                return new Verdict { Violation = violation };
            }
        }

        return Verdict.Good;
    }

    private static string? FindViolation(KeyState found, Operation[] writes)
    {
        var last = writes.Where(write => write.IsAcknowledgedWrite).MaxBy(write => write.Outcome.Index);
        var indeterminate = writes.Where(write => write.Outcome.Kind == OutcomeKind.Unknown);
        if (!found.IsPresent)
        {
            var mayBeGone = last is null || last.IsDeletion || last.Expires
                || indeterminate.Any(write => write.IsDeletion || write.Expires);
            return mayBeGone ? null : ViolationReport.Of("Lost: the key is not there, and nobody deleted it after this write:", [last!]);
        }

        if (last is not null && found.ModifiedIndex == last.Outcome.Index)
        {
            return !last.IsDeletion && Explains(last, found)
                ? null
                : ViolationReport.Of($"At its index stands {found} instead of what was acknowledged:", [last]);
        }

        if (last is not null && found.ModifiedIndex < last.Outcome.Index)
        {
            return ViolationReport.Of($"Lost: {found} is stored, but a later write was acknowledged:", [last]);
        }

        return indeterminate.Any(write => !write.IsDeletion && Explains(write, found))
            ? null
            : ViolationReport.Of($"{found} is stored at {writes[0].Key}, and no operation without a response can have written it:",
                last is null ? [] : [last]);
    }

    private static bool Explains(Operation write, KeyState found) => write.Kind == OperationKind.Refresh || write.Value == found.Value;
}
