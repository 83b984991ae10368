using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Transactions;

/// <summary>Builds an atomic if-then-else. Each method adds to this transaction and returns it. Not thread-safe.</summary>
public sealed class V3Transaction
{
    private readonly List<V3Condition> _conditions = [];
    private readonly List<V3Operation> _then = [];
    private readonly List<V3Operation> _else = [];

    /// <summary>The conditions, which must all hold.</summary>
    public IReadOnlyList<V3Condition> Conditions => _conditions;

    /// <summary>The steps that run if all conditions hold.</summary>
    public IReadOnlyList<V3Operation> ThenOperations => _then;

    /// <summary>The steps that run otherwise.</summary>
    public IReadOnlyList<V3Operation> ElseOperations => _else;

    /// <summary>Adds conditions.</summary>
    public V3Transaction If(params V3Condition[] conditions)
    {
        _conditions.AddRange(conditions);
        return this;
    }

    /// <summary>Adds steps that run if all conditions hold.</summary>
    public V3Transaction Then(params V3Operation[] operations)
    {
        _then.AddRange(operations);
        return this;
    }

    /// <summary>Adds steps that run if a condition does not hold.</summary>
    public V3Transaction Else(params V3Operation[] operations)
    {
        _else.AddRange(operations);
        return this;
    }

    internal TxnRequest ToRequest() => new()
    {
        Compare = { _conditions.Select(static condition => condition.Message) },
        Success = { _then.Select(static operation => operation.Message) },
        Failure = { _else.Select(static operation => operation.Message) },
    };
}
