using Netcd.TestKit.Histories;
using static Netcd.TestKit.Tests.Histories.OperationBuilder;

namespace Netcd.TestKit.Tests.Histories;

public sealed class RestoreCheckerTests
{
    private const string Other = "/other";

    private static readonly WatchedEvent[] Events =
    [
        new(Index: 5, Key, "set", "x"),
        new(Index: 6, Other, "create", "a"),
        new(Index: 8, Key, "compareAndSwap", "y"),
        new(Index: 9, Other, "delete", Value: null),
        new(Index: 12, Key, "set", "z"),
        new(Index: 13, Other, "set", "b"),
        new(Index: 14, Key, "set", "w"),
        new(Index: 15, Key, "delete", Value: null),
    ];

    // The highest index that the member had returned, then the state of each key in the copy.
    public static TheoryData<string, ulong, KeyState, KeyState> Consistent => new()
    {
        { "all that was told of", 8, At("y", 8), At("a", 6) },
        { "more than was told of", 5, At("y", 8), At("a", 6) },
        { "a deletion that nobody was told of", 8, At("y", 8), KeyState.Absent },
        { "a deletion that was told of", 9, At("y", 8), KeyState.Absent },
        { "nothing yet", 0, KeyState.Absent, KeyState.Absent },
        { "one key only", 12, At("z", 12), KeyState.Absent },
        { "a write that was deleted before anybody was told", 13, KeyState.Absent, At("b", 13) },
        { "other indexes, for etcdctl leaves out what the cluster wrote of itself", 8, At("y", 0), At("a", 0) },
    };

    public static TheoryData<string, ulong, KeyState, KeyState> Inconsistent => new()
    {
        { "the last write that was told of is missing", 8, At("x", 5), At("a", 6) },
        { "the same without indexes", 8, At("x", 0), At("a", 0) },
        { "the last deletion that was told of is missing", 9, At("y", 8), At("a", 6) },
        { "a key stands where nothing happened", 5, At("y", 8), At("a", 7) },
        { "a key is missing", 6, At("x", 5), KeyState.Absent },
        { "a write in between is missing", 12, At("y", 8), KeyState.Absent },
        { "a value is not the one that was written", 5, At("q", 8), At("a", 6) },
        { "a key that nobody wrote", 2, At("x", 3), KeyState.Absent },
        { "a value that nobody wrote", 2, At("q", 0), KeyState.Absent },
        { "all is missing", 5, KeyState.Absent, KeyState.Absent },
    };

    [Theory]
    [MemberData(nameof(Consistent))]
    public void The_state_of_the_cluster_at_one_index_passes(string what, ulong observed, KeyState key, KeyState other) =>
        Assert.True(Check(observed, key, other).Violation is null, $"{what}: {Check(observed, key, other).Violation}");

    [Theory]
    [MemberData(nameof(Inconsistent))]
    public void Any_other_state_is_detected(string what, ulong observed, KeyState key, KeyState other) =>
        Assert.True(Check(observed, key, other).Violation is not null, what);

    [Fact]
    public void A_key_with_a_TTL_may_be_missing()
    {
        Operation[] history = [Set("a", 1, 2, "y", 8) with { Ttl = TimeSpan.FromSeconds(1) }];

        Assert.Null(Check(observed: 8, KeyState.Absent, At("a", 6), history).Violation);
        // That is a different value, without a TTL.
        Assert.NotNull(Check(observed: 12, KeyState.Absent, KeyState.Absent, history).Violation);
    }

    [Fact]
    public void Keys_with_index_comparisons_are_skipped_if_the_copy_has_different_indexes()
    {
        Operation[] history = [Set("a", 1, 2, "y", 8) with { Kind = OperationKind.CompareAndSwap, PreviousIndex = 5 }];

        Assert.Null(Check(observed: 8, At("x", 0), At("a", 0), history).Violation);
        Assert.NotNull(Check(observed: 8, At("x", 0), At("q", 0), history).Violation); // The other key is still checked.
        Assert.NotNull(Check(observed: 8, At("x", 5), At("a", 6), history).Violation);
    }

    private static Verdict Check(ulong observed, KeyState key, KeyState other, params Operation[] history)
    {
        var keys = new Dictionary<string, KeyState> { [Key] = key, [Other] = other }.Where(pair => pair.Value.IsPresent).ToDictionary();
        var keepsIndexes = keys.Values.All(state => state.ModifiedIndex > 0);
        return RestoreChecker.Check(new RestoredCopy("the copy", observed, keepsIndexes, keys), [.. Events, Events[0]], history);
    }

    private static KeyState At(string value, ulong index) => new(IsPresent: true, value, index);
}
