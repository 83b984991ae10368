using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Tests.Requests;

/// <summary>The work and memory of applying one entry have limits.</summary>
public sealed class BoundedApplyTests
{
    private const int Keys = 20_000;

    private static readonly RangeRequest All = new(Text.Range("\0", "\0"));

    private readonly MvccStore _store = new();

    public BoundedApplyTests()
    {
        for (var i = 0; i < Keys; i++)
        {
            _store.Apply(Text.Put($"k{i}", "v"));
        }
    }

    [Fact]
    public void Without_a_waiter_no_range_is_read_and_no_previous_value_is_collected()
    {
        var txn = Txn([Txn([All, Txn([All])]), Text.Delete("k", "l")]);

        var result = _store.Apply(txn, hasWaiter: false);

        Assert.Equal($"txn True <txn True <found 0 0 []; txn True <found 0 0 []>>; deleted {Keys + 2} {Keys} []>", Text.Of(result));
    }

    [Theory]
    [InlineData(50, false)]
    [InlineData(52, true)]
    [InlineData(127, true)]
    public void A_result_with_too_many_keys_is_cut_off_and_the_writes_are_applied(int ranges, bool isTooLarge)
    {
        var result = Assert.IsType<V3Result.Txn>(_store.Apply(Txn([.. Enumerable.Repeat(All, ranges), Text.Put("a", "1")])));

        Assert.Equal((isTooLarge, Keys + 2L), (result.IsTooLarge, _store.CurrentRevision));
        Assert.InRange(result.Results.OfType<V3Result.Found>().Sum(static found => found.Keys.Count), 40 * Keys, 1_100_000);
        Assert.Equal(isTooLarge, Assert.IsType<V3Result.Txn>(_store.Read(Txn([.. Enumerable.Repeat(All, ranges)]))).IsTooLarge);
    }

    [Fact]
    public void Counting_ranges_stop_at_the_scan_limit()
    {
        var result = Assert.IsType<V3Result.Txn>(_store.Apply(Txn([.. Enumerable.Repeat(All with { CountOnly = true }, 100_000)])));

        Assert.True(result.IsTooLarge);
        Assert.InRange(result.Results.OfType<V3Result.Found>().Sum(static found => found.Count), 15_000_000, 17_000_000);
    }

    [Theory]
    [InlineData(800, true)]
    [InlineData(1000, false)]
    public void Compares_and_deletes_that_scan_too_much_are_found_before_the_proposal(int count, bool isWithinLimit)
    {
        var compare = new Compare { Keys = All.Keys, Target = CompareTarget.Version, Result = CompareResult.Greater };

        Assert.Equal(isWithinLimit, _store.IsWithinScanLimit(Txn([new TxnRequest([.. Enumerable.Repeat(compare, count)], [], [])])));
        Assert.Equal(isWithinLimit, _store.IsWithinScanLimit(Txn([Txn([.. Enumerable.Repeat(Text.Delete("k", "l"), count)])])));
    }

    /// <summary>Walking the versions one by one would take 10^10 steps.</summary>
    [Fact]
    public void Every_old_version_of_a_busy_key_is_found_across_deletes_and_compactions()
    {
        var first = _store.CurrentRevision + 1;
        for (var revision = first; revision < first + 200_000; revision++)
        {
            _store.Apply(revision % 7 == 0 ? Text.Delete("busy") : Text.Put("busy", $"{revision}"));
            if (revision == first + 60_000)
            {
                _store.Compact(first + 50_000);
            }

            _store.ContinueCompaction();
        }

        for (var revision = first + 50_000; revision <= _store.CurrentRevision; revision++)
        {
            var found = (V3Result.Found)_store.Range(new RangeRequest(Text.Range("busy")) { Revision = revision });
            Assert.Equal(revision % 7 == 0 ? null : $"{revision}", found.Keys is [var key] ? Text.Of(key.ReadFields().Value) : null);
        }
    }

    [Fact]
    public void The_largest_limit_returns_all_keys() =>
        Assert.Equal(Keys, Assert.IsType<V3Result.Found>(_store.Range(All with { Limit = long.MaxValue })).Keys.Count);

    private static TxnRequest Txn(MvccRequest[] operations) => new(Compares: [], [.. operations], Failure: []);
}
