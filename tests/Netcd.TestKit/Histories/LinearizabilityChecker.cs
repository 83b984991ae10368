namespace Netcd.TestKit.Histories;

/// <summary>
/// Checks that a history is linearizable: it could come from a single copy of the data, with each operation taking effect at one
/// instant between its invocation and its return. Every key starts absent.
/// </summary>
/// <remarks>
/// Keys are checked separately, which is sufficient for single-key operations. The store's indexes form one sequence across all keys,
/// and must also respect real time.
/// </remarks>
public static class LinearizabilityChecker
{
    /// <summary>The search budget for one key. A history with little concurrency takes one step per operation.</summary>
    public const long StepsMaxPerKey = 2_000_000;

    public static Verdict Check(IReadOnlyCollection<Operation> history) => Check(history, StepsMaxPerKey);

    /// <summary>Reports a key as undecided after the given number of steps. Each step takes a few hundred bytes.</summary>
    public static Verdict Check(IReadOnlyCollection<Operation> history, long stepsMaxPerKey)
    {
        ArgumentNullException.ThrowIfNull(history);
        if (IndexOrder.FindViolation(history) is { } violation)
        {
            return new Verdict { Violation = violation };
        }

        List<string> undecided = [];
        foreach (var key in history.GroupBy(operation => operation.Key, StringComparer.Ordinal))
        {
            Operation[] operations = [.. key];
            var stepsLeft = stepsMaxPerKey;
            switch (LinearizationSearch.Run(FailingWindow.StepsOf(operations), Register.Empty, ref stepsLeft))
            {
                case SearchResult.Linearizable:
                    break;
                case SearchResult.Undecided:
                    undecided.Add(key.Key);
                    break;
                case SearchResult.NotLinearizable:
                    return new Verdict { Violation = FailingWindow.Describe(operations, stepsMaxPerKey), UndecidedKeys = undecided };
                default:
                    throw new InvalidOperationException("A search has three results.");
            }
        }

        return new Verdict { UndecidedKeys = undecided };
    }
}
