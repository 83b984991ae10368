using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Tests;

/// <summary>Readers concurrent with a writer each see one consistent revision.</summary>
public sealed class ConcurrentReadTests
{
    private const int Keys = 300;
    private const int Rounds = 1_500;

    /// <summary>Each transaction sets several keys to one value, adds a key and deletes another. Old revisions are compacted.</summary>
    [Fact]
    public async Task A_concurrent_reader_sees_all_of_a_transaction_or_none_of_it()
    {
        var store = new MvccStore();
        store.Apply(Transaction(round: 0));
        using var done = new CancellationTokenSource();
        var readers = Enumerable.Range(0, 3).Select(_ => Task.Run(() => ReadAll(store, done.Token))).ToList();

        for (var round = 1; round <= Rounds; round++)
        {
            store.Apply(Transaction(round));
            if (round % 50 == 0)
            {
                store.Compact(store.CurrentRevision - 10);
            }

            store.ContinueCompaction();
        }

        await done.CancelAsync();
        Assert.All(await Task.WhenAll(readers), reads => Assert.InRange(reads, 1, int.MaxValue));
    }

    private static TxnRequest Transaction(int round)
    {
        var puts = Enumerable.Range(0, Keys / 10).Select(i => (MvccRequest)Text.Put($"k{(i * 10) + (round % 10):D4}", $"{round / 10}"));
        return new TxnRequest(
            Compares: [], [.. puts, Text.Put($"n{round:D6}", $"{round}"), Text.Delete($"n{round - 100:D6}")], Failure: []);
    }

    private static int ReadAll(MvccReader store, CancellationToken done)
    {
        var reads = 0;
        do
        {
            var found = (V3Result.Found)store.Range(new RangeRequest(Text.Range("k", "o")));
            var values = found.Keys.Select(key => (Key: Text.Of(key.Key), Value: Text.Of(key.ReadFields().Value))).ToList();
            Assert.Equal(values.Select(key => key.Key).Order(StringComparer.Ordinal), values.Select(key => key.Key));

            // Revision r comes from round r - 2, which wrote the keys that end in that round's last digit.
            var round = found.Revision - 2;
            foreach (var (key, value) in values.Where(key => key.Key[0] == 'k'))
            {
                var digit = key[^1] - '0';
                Assert.Equal($"{(round - digit) / 10}", value);
            }

            Assert.Equal(Math.Min(round + 1, 100), values.Count(key => key.Key[0] == 'n'));
            reads++;
        }
        while (!done.IsCancellationRequested);
        return reads;
    }
}
