using System.Collections.Immutable;

namespace Netcd.Mvcc.Requests;

/// <summary>What a transaction is going to do: all its conditions, nested ones too, are looked at before it changes anything.</summary>
/// <param name="Succeeded">Whether its conditions hold.</param>
/// <param name="Requests">What is carried out, therefore.</param>
/// <param name="Nested">The plans of the transactions among them, in their order.</param>
internal sealed record TxnPlan(bool Succeeded, ImmutableArray<KeyRequest> Requests, ImmutableArray<TxnPlan> Nested)
{
    public static TxnPlan Make(TxnRequest request, Func<Compare, bool> holds)
    {
        var succeeded = request.Compares.All(holds);
        var requests = (succeeded ? request.Success : request.Failure).RemoveAll(static operation => operation is EmptyRequest);
        return new TxnPlan(succeeded, requests, [.. requests.OfType<TxnRequest>().Select(nested => Make(nested, holds))]);
    }

    /// <summary>The first error that <paramref name="check"/> finds in what is carried out, here and in nested transactions.</summary>
    public KeyError? FindError(Func<KeyRequest, KeyError?> check)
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

    /// <summary>Carries out the requests, whose revisions are those of <paramref name="currentRevision"/>.</summary>
    public KeyResult.Txn Run(Func<KeyRequest, KeyResult> carryOut, Func<long> currentRevision)
    {
        var nested = 0;
        var results = ImmutableArray.CreateBuilder<KeyResult>(Requests.Length);
        foreach (var request in Requests)
        {
            results.Add(request is TxnRequest ? Nested[nested++].Run(carryOut, currentRevision) : carryOut(request));
        }

        return new KeyResult.Txn(currentRevision(), Succeeded, results.MoveToImmutable());
    }
}
