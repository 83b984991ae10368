namespace Netcd.TestKit.Histories;

/// <summary>Finds the shortest non-linearizable part of a key's history, for the report.</summary>
internal static class FailingWindow
{
    private const int OperationsToMinimizeMax = 200;

    public static IEnumerable<SearchStep> StepsOf(IReadOnlyCollection<Operation> operations)
    {
        Dictionary<string, int> values = new(StringComparer.Ordinal);
        return operations
            .Where(operation => operation.Outcome.Kind != OutcomeKind.Unknown || operation.IsWrite)
            .Select(operation => SearchStep.Of(operation, values));
    }

    /// <summary>Describes a history that is not linearizable.</summary>
    public static string Describe(IReadOnlyCollection<Operation> operations, long stepsMax)
    {
        var (window, initial) = TrimStart(TrimEnd(operations, stepsMax), stepsMax);
        var seen = window.SelectMany(operation => new[] { operation.PreviousValue, operation.Outcome.Before?.Value }).ToHashSet();
        Operation[] shown = [.. Minimize(window, initial, stepsMax)
            .Where(operation => HasResponse(operation) || operation.IsDeletion || (operation.IsWrite && seen.Contains(operation.Value)))];
        var before = initial == Register.Empty ? "The key did not exist before." : "Whatever the key held before.";
        return ViolationReport.Of($"Not linearizable. No order explains these operations on {window[0].Key}. {before}", shown);
    }

    // Returns the history up to the first impossible response.
    private static Operation[] TrimEnd(IReadOnlyCollection<Operation> operations, long stepsMax)
    {
        long[] ends = [.. operations.Where(HasResponse).Select(operation => operation.ReturnedAt).Distinct().Order()];
        return UpTo(ends[FindFirst(ends.Length, i => Fails(UpTo(ends[i]), Register.Empty, stepsMax))]);

        Operation[] UpTo(long end) =>
        [
            .. operations
                .Where(operation => operation.InvokedAt <= end)
                .Where(operation => operation.ReturnedAt <= end || !HasResponse(operation) || HasEffect(operation))
                .Select(operation => operation.ReturnedAt <= end ? operation : operation with { Outcome = Outcome.Unknown }),
        ];
    }

    // Drops the operations that completed before the violation, if it does not depend on them.
    private static (Operation[] Window, Register Initial) TrimStart(Operation[] operations, long stepsMax)
    {
        if (!Fails(operations, Register.Unconstrained, stepsMax))
        {
            return (operations, Register.Empty);
        }

        long[] starts = [.. operations.Where(HasResponse).Select(operation => operation.ReturnedAt).Distinct().OrderDescending()];
        return (From(starts[FindFirst(starts.Length, i => Fails(From(starts[i]), Register.Unconstrained, stepsMax))]),
            Register.Unconstrained);

        Operation[] From(long start) => [.. operations.Where(operation => !HasResponse(operation) || operation.ReturnedAt >= start)];
    }

    // Reads and rejected operations can be removed without making any other operation impossible.
    private static List<Operation> Minimize(Operation[] window, Register initial, long stepsMax)
    {
        List<Operation> kept = [.. window];
        foreach (var operation in
            window.Where(operation => window.Length <= OperationsToMinimizeMax && HasResponse(operation) && !HasEffect(operation)))
        {
            List<Operation> fewer = [.. kept.Where(other => !ReferenceEquals(other, operation))];
            kept = Fails(fewer, initial, stepsMax) ? fewer : kept;
        }

        return kept;
    }

    private static bool HasResponse(Operation operation) => operation.Outcome.Kind != OutcomeKind.Unknown;

    private static bool HasEffect(Operation operation) => operation.IsAcknowledgedWrite;

    private static bool Fails(IReadOnlyCollection<Operation> operations, Register initial, long stepsMax)
    {
        var stepsLeft = stepsMax;
        return LinearizationSearch.Run(StepsOf(operations), initial, ref stepsLeft) == SearchResult.NotLinearizable;
    }

    // Binary search for the first number that satisfies a monotonic condition. The last number must satisfy it.
    private static int FindFirst(int count, Func<int, bool> holds)
    {
        var (low, high) = (0, count - 1);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = holds(middle) ? (low, middle) : (middle + 1, high);
        }

        return high;
    }
}
