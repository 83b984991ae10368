using Netcd.Mvcc.History;

namespace Netcd.Api.V3.Responses;

/// <summary>The events of a watch: a part of a list of changes that other watches may share.</summary>
/// <param name="Changes">The list, in revision order.</param>
/// <param name="First">The index of the first event.</param>
/// <param name="End">The index after the last.</param>
internal readonly record struct EventSlice(IReadOnlyList<MvccChange> Changes, int First, int End)
{
    public int Count => End - First;

    public static EventSlice Of(IReadOnlyList<MvccChange> changes) => new(changes, First: 0, changes.Count);

    public IEnumerable<MvccChange> Enumerate() => Changes.Skip(First).Take(Count);

    /// <summary>Drops the first events, for which a condition holds. It must hold for none after them.</summary>
    public EventSlice SkipWhile<TState>(TState state, Func<MvccChange, TState, bool> holds) => this with { First = Search(state, holds) };

    /// <summary>Keeps only those.</summary>
    public EventSlice TakeWhile<TState>(TState state, Func<MvccChange, TState, bool> holds) => this with { End = Search(state, holds) };

    private int Search<TState>(TState state, Func<MvccChange, TState, bool> holds)
    {
        var (low, high) = (First, End);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = holds(Changes[middle], state) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
