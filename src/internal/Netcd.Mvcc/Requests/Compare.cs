using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Requests;

/// <summary>A comparison in a transaction. It must be true for every key in its range.</summary>
public sealed record Compare
{
    public required KeyRange Keys { get; init; }

    public required CompareTarget Target { get; init; }

    public required CompareResult Result { get; init; }

    /// <summary>The operand for numeric targets.</summary>
    public long Number { get; init; }

    /// <summary>The operand for the value target.</summary>
    public ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>Evaluates the comparison for one key. A missing key has zeros and no value.</summary>
    internal bool Evaluate(in KeyValueFields fields)
    {
        var order = Target switch
        {
            CompareTarget.Version => fields.Version.CompareTo(Number),
            CompareTarget.CreateRevision => fields.CreateRevision.CompareTo(Number),
            CompareTarget.ModRevision => fields.ModRevision.CompareTo(Number),
            CompareTarget.Value => fields.Value.SequenceCompareTo(Value.Span),
            CompareTarget.Lease => fields.Lease.CompareTo(Number),
            _ => 0, // Same as etcd, which may have written the log.
        };
        return Result switch
        {
            CompareResult.Equal => order == 0,
            CompareResult.Greater => order > 0,
            CompareResult.Less => order < 0,
            CompareResult.NotEqual => order != 0,
            _ => true,
        };
    }
}

public enum CompareTarget
{
    Version,
    CreateRevision,
    ModRevision,
    Value,
    Lease,
}

public enum CompareResult
{
    Equal,
    Greater,
    Less,
    NotEqual,
}
