using System.Collections.Immutable;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Tests.Requests;

public sealed class DuplicateKeyCheckTests
{
    [Fact]
    public void It_agrees_with_a_quadratic_model_on_random_transactions()
    {
        var duplicates = 0;
        for (var seed = 0; seed < 5000; seed++)
        {
            var txn = RandomTxn(new Random(seed), depth: 3);
            var expected = Model(txn.Success) is null || Model(txn.Failure) is null;
            duplicates += expected ? 1 : 0;

            Assert.True(expected == DuplicateKeyCheck.HasDuplicate(txn), $"Seed {seed}: expected {expected}.");
        }

        Assert.InRange(duplicates, 500, 4500);
    }

    /// <summary>A quadratic check would need 10^10 comparisons.</summary>
    [Fact]
    public void It_finds_one_duplicate_among_200000_operations()
    {
        ImmutableArray<MvccRequest> operations =
            [.. Enumerable.Range(0, 100_000).SelectMany(
                static i => (MvccRequest[])[Text.Put($"p{i}", ""), Text.Delete($"d{i}", $"d{i}!")])];

        Assert.False(DuplicateKeyCheck.HasDuplicate(new TxnRequest([], operations, operations)));
        Assert.True(DuplicateKeyCheck.HasDuplicate(new TxnRequest([], operations.Add(Text.Put("d77777", "")), [])));
    }

    private static TxnRequest RandomTxn(Random random, int depth)
    {
        return new TxnRequest([], Branch(), Branch());

        ImmutableArray<MvccRequest> Branch() => [.. Enumerable.Range(0, random.Next(4)).Select(_ => Operation())];

        MvccRequest Operation() => random.Next(depth > 0 ? 8 : 5) switch
        {
            0 => Text.Delete(Key()),
            1 => Text.Delete(Key(), random.Next(4) == 0 ? "\0" : Key()),
            < 5 => Text.Put(Key(), ""),
            _ => RandomTxn(random, depth - 1),
        };

        string Key() => $"{(char)('a' + random.Next(20))}";
    }

    /// <summary>Returns the writes of a branch, or null if it has a duplicate.</summary>
    private static (HashSet<string> Puts, List<KeyRange> Deletes)? Model(ImmutableArray<MvccRequest> branch)
    {
        HashSet<string> puts = [];
        List<KeyRange> deletes = [.. branch.OfType<DeleteRangeRequest>().Select(static delete => delete.Keys)];
        foreach (var nested in branch.OfType<TxnRequest>())
        {
            if (Model(nested.Success) is not { } success || Model(nested.Failure) is not { } failure
                || !success.Puts.Union(failure.Puts).All(TryPut))
            {
                return null;
            }

            deletes.AddRange([.. success.Deletes, .. failure.Deletes]);
        }

        return branch.OfType<PutRequest>().All(put => TryPut(Text.Of(put.Key.Span))) ? (puts, deletes) : null;

        bool TryPut(string key) => puts.Add(key) && !deletes.Exists(keys => !keys.IsOpen && keys.Contains(Text.Bytes(key)));
    }
}
