using Netcd.TestKit.Histories;
using static Netcd.TestKit.Tests.Histories.OperationBuilder;

namespace Netcd.TestKit.Tests.Histories;

public sealed class WatchedOutcomesTests
{
    private static readonly Operation PendingWrite = Indeterminate(Set("b", 3, 4, "y", 0));

    [Fact]
    public void An_indeterminate_write_gets_the_index_of_its_watch_event()
    {
        var decided = Resolve([Set("a", 1, 2, "x", 5), PendingWrite], WatchOf(from: 1, Put(5, "x"), Put(7, "y")));

        Assert.Equal([5UL, 7UL], decided.Select(operation => operation.Outcome.Index));
        Assert.Equal(OutcomeKind.Done, decided[1].Outcome.Kind);
        Assert.True(IsLinearizable([.. decided, Get("c", 5, 6, "x", 5), Get("c", 8, 9, "y", 7)]));
        Assert.False(IsLinearizable([.. decided, Get("c", 5, 6, "y", 7), Get("c", 8, 9, "x", 5)]));
    }

    [Fact]
    public void A_write_that_no_watch_showed_never_happened()
    {
        var decided = Resolve([Set("a", 1, 2, "x", 5), PendingWrite], WatchOf(from: 1, Put(5, "x")));

        Assert.Equal(5UL, Assert.Single(decided).Outcome.Index);
        Assert.False(IsLinearizable([.. decided, Get("c", 5, 6, "y", 7)]));
    }

    [Fact]
    public void Watched_deletions_are_matched_to_indeterminate_deletions()
    {
        Operation[] history =
        [
            Set("a", 1, 2, "x", 5),
            Delete("a", 3, 4, Outcome.Written(6)),
            Indeterminate(Delete("b", 5, 6, Outcome.Unknown)),
            Indeterminate(DeleteIf("c", 7, 8, "y", Outcome.Unknown)),
            Set("a", 9, 10, "y", 7),
        ];

        var decided = Resolve(
            history, WatchOf(from: 1, Put(5, "x"), new(6, Key, "delete", null), Put(7, "y"), new(8, Key, "compareAndDelete", null)));

        var matched = Assert.Single(decided, operation => operation.Outcome.Index == 8);
        Assert.Equal((OperationKind.CompareAndDelete, 7L), (matched.Kind, matched.InvokedAt));
        Assert.Equal(4, decided.Length);
        Assert.True(IsLinearizable([.. decided, GetMissing("d", 11, 12)]));
    }

    [Fact]
    public void Without_a_complete_watch_no_outcome_is_resolved()
    {
        Operation[] history = [Set("a", 1, 2, "x", 5), PendingWrite];

        Assert.Equal(history, Resolve(history, WatchOf(from: 6, Put(7, "y"))));
    }

    [Fact]
    public void A_swap_that_ignores_a_watched_write_is_not_linearizable()
    {
        var swap = WithPrevious("x", 5, Swap("c", 5, 6, "x", "z", Outcome.Written(8))); // Overwrites a write that it did not see.

        var decided = Resolve(
            [Set("a", 1, 2, "x", 5), PendingWrite, swap], WatchOf(from: 1, Put(5, "x"), Put(7, "y"), new(8, Key, "compareAndSwap", "z")));

        Assert.False(IsLinearizable(decided));
    }

    [Fact]
    public void A_watch_that_ends_too_early_resolves_nothing()
    {
        Operation[] history = [Set("a", 1, 2, "x", 5), PendingWrite, Set("a", 7, 8, "w", 9)];

        Assert.Equal(history, Resolve(history, WatchOf(from: 1, Put(5, "x"))));
    }

    public static TheoryData<string, Operation[], WatchedEvent> Unexplained => new()
    {
        { "a write that happened twice", [Set("a", 1, 2, "x", 5)], Put(6, "x") },
        { "a write without a response that happened twice", [Indeterminate(Set("a", 1, 2, "x", 0)), Set("a", 1, 2, "w", 5)], Put(7, "x") },
        { "a value that nobody wrote", [Set("a", 1, 2, "x", 5), PendingWrite], Put(6, "q") },
        { "a deletion that nobody asked for", [Set("a", 1, 2, "x", 5)], new(6, Key, "delete", null) },
        { "a deletion of another kind", [Set("a", 1, 2, "x", 5), Indeterminate(Delete("b", 3, 4, Outcome.Unknown))],
            new(6, Key, "compareAndDelete", null) },
    };

    [Theory]
    [MemberData(nameof(Unexplained))]
    public void An_event_without_a_matching_operation_is_detected(string what, Operation[] history, WatchedEvent shown)
    {
        WatchedEvent[] before = what.Contains("without a response", StringComparison.Ordinal) ? [Put(5, "w"), Put(6, "x")] : [Put(5, "x")];

        Assert.Null(WatchedOutcomes.Check(history, [WatchOf(from: 1, before)]).Violation);
        Assert.True(WatchedOutcomes.Check(history, [WatchOf(from: 1, [.. before, shown])]).Violation is not null, what);
    }

    private static WatchedEvent Put(ulong index, string value) => new(index, Key, "set", value);

    private static RecordedWatch WatchOf(ulong from, params WatchedEvent[] events) => new("the watch", Key, from, events[^1].Index, events);

    private static Operation[] Resolve(Operation[] history, RecordedWatch watch) => [.. WatchedOutcomes.Resolve(history, [watch])];

    private static bool IsLinearizable(IReadOnlyCollection<Operation> history) =>
        LinearizabilityChecker.Check(history) is { Violation: null, UndecidedKeys.Count: 0 };
}
