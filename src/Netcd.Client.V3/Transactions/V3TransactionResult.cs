using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Transactions;

/// <summary>The result of a transaction.</summary>
/// <param name="Succeeded">Whether all conditions held.</param>
/// <param name="Revision">The revision of the store after the transaction.</param>
/// <param name="Results">One result for each step of the branch that ran.</param>
public sealed record V3TransactionResult(bool Succeeded, long Revision, IReadOnlyList<V3OperationResult> Results)
{
    internal static V3TransactionResult Of(TxnResponse response, long revision) =>
        new(response.Succeeded, revision, [.. response.Responses.Select(result => V3OperationResult.Of(result, revision))]);
}
