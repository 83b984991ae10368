using System.Collections.Immutable;

namespace Netcd.Mvcc.Requests;

/// <summary>The execution plan of a transaction. All comparisons, including nested ones, are evaluated before anything changes.</summary>
/// <param name="Succeeded">Whether all its comparisons are true.</param>
/// <param name="Requests">The requests of the chosen branch.</param>
/// <param name="Nested">The plans of the transactions among those requests, in order.</param>
internal sealed record TxnPlan(bool Succeeded, ImmutableArray<MvccRequest> Requests, ImmutableArray<TxnPlan> Nested)
{
    public static TxnPlan Create(TxnRequest request, Func<Compare, bool> evaluate)
    {
        var succeeded = request.Compares.All(evaluate);
        var requests = (succeeded ? request.Success : request.Failure).RemoveAll(static operation => operation is EmptyRequest);
        var hasNested = requests.Any(static operation => operation is TxnRequest);
        return new TxnPlan(succeeded, requests, hasNested ? CreateNested(requests, evaluate) : []);
    }

    /// <summary>Returns the first error that <paramref name="check"/> finds in the planned requests, including nested ones.</summary>
    public V3Error? FindError(Func<MvccRequest, V3Error?> check)
    {
        var nested = 0;
        foreach (var request in Requests)
        {
            if ((request is TxnRequest ? Nested[nested++].FindError(check) : check(request)) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    /// <summary>Executes the requests. The result's revision comes from <paramref name="currentRevision"/>.</summary>
    public V3Result.Txn Run(Func<MvccRequest, V3Result> execute, Func<long> currentRevision)
    {
        var nested = 0;
        var results = ImmutableArray.CreateBuilder<V3Result>(Requests.Length);
        foreach (var request in Requests)
        {
            results.Add(request is TxnRequest ? Nested[nested++].Run(execute, currentRevision) : execute(request));
        }

        return new V3Result.Txn(currentRevision(), Succeeded, results.MoveToImmutable());
    }

    private static ImmutableArray<TxnPlan> CreateNested(ImmutableArray<MvccRequest> requests, Func<Compare, bool> evaluate) =>
        [.. requests.OfType<TxnRequest>().Select(nested => Create(nested, evaluate))];
}
