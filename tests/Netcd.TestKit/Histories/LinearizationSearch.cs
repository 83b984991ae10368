namespace Netcd.TestKit.Histories;

internal enum SearchResult
{
    Linearizable,
    NotLinearizable,

    /// <summary>The step limit was reached first.</summary>
    Undecided,
}

/// <summary>
/// Searches for a linearization of one key's operations: an order that explains all outcomes and respects real time. Uses the Wing and
/// Gong search with Lowe's memoization ("Testing for linearizability", 2017), which never explores the same set of linearized
/// operations and state twice.
/// </summary>
/// <remarks>
/// Indeterminate operations (those without a response) are tried last, and are placed only where the next operation needs them. Of two
/// paths to the same state through the same completed operations, the one that used a subset of the indeterminate operations dominates.
/// </remarks>
internal sealed class LinearizationSearch
{
    private const int None = -1;

    private static readonly ulong[] NothingUsed = [];
    private static readonly ulong[][] OnlyNothingUsed = [NothingUsed];

    private readonly SearchStep[] _completed; // Sorted by invocation time.
    private readonly SearchStep[] _indeterminate;     // Operations without a response, sorted by invocation time.
    private readonly int[] _next;      // A linked list of the completed operations not yet placed. The last entry is its head.
    private readonly int[] _previous;
    private readonly bool[] _isUsed;
    private readonly Stack<Placed> _placed = new();
    private readonly Dictionary<(UInt128 Done, Register State), ulong[][]> _visited = [];
    private UInt128 _done;
    private int _usedCount;

    private LinearizationSearch(SearchStep[] completed, SearchStep[] indeterminate)
    {
        (_completed, _indeterminate) = (completed, indeterminate);
        _next = new int[completed.Length + 1];
        _previous = new int[completed.Length + 1];
        _isUsed = new bool[indeterminate.Length];
        for (var i = 0; i <= completed.Length; i++)
        {
            _next[i] = i == completed.Length ? 0 : i + 1;
            _previous[i] = i == 0 ? completed.Length : i - 1;
        }
    }

    private int Head => _completed.Length;

    /// <summary>Searches from an initial state. <paramref name="stepsLeft"/> is the remaining budget, and is decremented.</summary>
    public static SearchResult Run(IEnumerable<SearchStep> steps, Register initial, ref long stepsLeft)
    {
        var byInvocation = steps.OrderBy(step => step.InvokedAt).ToLookup(step => step.ReturnedAt == long.MaxValue);
        return new LinearizationSearch([.. byInvocation[false]], [.. byInvocation[true]]).Run(initial, ref stepsLeft);
    }

    private SearchResult Run(Register state, ref long stepsLeft)
    {
        var choice = None;
        while (_next[Head] != Head)
        {
            if (TryPlace(ref state, choice, ref stepsLeft))
            {
                choice = None;
            }
            else if (stepsLeft <= 0)
            {
                return SearchResult.Undecided;
            }
            else if (_placed.TryPop(out var last))
            {
                Unmark(last.Choice);
                (state, choice) = (last.Before, last.Choice);
            }
            else
            {
                return SearchResult.NotLinearizable;
            }
        }

        return SearchResult.Linearizable;
    }

    // Places the first candidate after the given choice that is allowed now and leads to an unvisited state.
    private bool TryPlace(ref Register state, int after, ref long stepsLeft)
    {
        var returned = long.MaxValue; // An operation invoked after this time must wait.
        for (var i = _next[Head]; i != Head && _completed[i].InvokedAt <= returned; i = _next[i])
        {
            if (i > after && TryPlace(_completed[i], i, ref state, ref stepsLeft))
            {
                return true;
            }

            returned = Math.Min(returned, _completed[i].ReturnedAt);
        }

        for (var i = Math.Max(0, after - Head); i < _indeterminate.Length && _indeterminate[i].InvokedAt <= returned; i++)
        {
            if (!_isUsed[i] && Head + 1 + i > after && TryPlace(_indeterminate[i], Head + 1 + i, ref state, ref stepsLeft))
            {
                return true;
            }
        }

        return false;
    }

    private bool TryPlace(in SearchStep step, int choice, ref Register state, ref long stepsLeft)
    {
        if (stepsLeft <= 0 || state.Apply(step) is not { } next || IsPossibleWithoutLast(step))
        {
            return false;
        }

        stepsLeft--;
        Mark(choice);
        if (!TryVisit(next))
        {
            Unmark(choice);
            return false;
        }

        _placed.Push(new Placed(choice, state));
        state = next;
        return true;
    }

    // If true, the indeterminate operation placed just before this step is unnecessary: it can come later or never. It cannot come
    // later if this step reports the store index, or keeps the value that it finds.
    private bool IsPossibleWithoutLast(in SearchStep step) =>
        step.Kind != OperationKind.Refresh
        && _placed.TryPeek(out var last)
        && last.Choice > Head
        && last.Before.Apply(step) is { } without
        && (step.IsSuccessfulWrite || without.Floor == last.Before.Floor);

    private bool TryVisit(Register state)
    {
        var key = (_done, state);
        var used = Used();
        if (!_visited.TryGetValue(key, out var known))
        {
            _visited[key] = used.Length == 0 ? OnlyNothingUsed : [used];
            return true;
        }

        if (known.Any(other => IsSubset(other, used)))
        {
            return false;
        }

        _visited[key] = [.. known.Where(other => !IsSubset(used, other)), used];
        return true;
    }

    private ulong[] Used()
    {
        if (_usedCount == 0)
        {
            return NothingUsed;
        }

        var bits = new ulong[(_indeterminate.Length + 63) / 64];
        for (var i = 0; i < _indeterminate.Length; i++)
        {
            bits[i / 64] |= _isUsed[i] ? 1UL << (i % 64) : 0;
        }

        return bits;
    }

    private static bool IsSubset(ulong[] some, ulong[] others)
    {
        for (var i = 0; i < some.Length; i++)
        {
            if ((some[i] & ~(i < others.Length ? others[i] : 0)) != 0)
            {
                return false;
            }
        }

        return true;
    }

    private void Mark(int choice)
    {
        if (choice > Head)
        {
            _isUsed[choice - Head - 1] = true;
            _usedCount++;
            return;
        }

        (_next[_previous[choice]], _previous[_next[choice]]) = (_next[choice], _previous[choice]);
        _done ^= Mix(choice);
    }

    private void Unmark(int choice)
    {
        if (choice > Head)
        {
            _isUsed[choice - Head - 1] = false;
            _usedCount--;
            return;
        }

        (_next[_previous[choice]], _previous[_next[choice]]) = (choice, choice);
        _done ^= Mix(choice);
    }

    // Zobrist hashing: 128 well-mixed bits per operation. Their XOR identifies a set of operations.
    private static UInt128 Mix(int choice) => new(SplitMix((2 * (ulong)choice) + 1), SplitMix((2 * (ulong)choice) + 2));

    private static ulong SplitMix(ulong count)
    {
        var z = count * 0x9E3779B97F4A7C15;
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
        return z ^ (z >> 31);
    }

    /// <summary>
    /// A placed operation. Completed operations are identified by their position, indeterminate ones from <see cref="Head"/> + 1 on.
    /// </summary>
    private readonly record struct Placed(int Choice, Register Before);
}
