using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using static Netcd.Client.V3.Messages.Compare.Types;

namespace Netcd.Client.V3.Transactions;

/// <summary>A condition of a transaction. On a range it must hold for each key. The numbers of a missing key are zero.</summary>
public sealed record V3Condition
{
    private V3Condition(V3KeyRange keys, V3Comparison comparison, Compare compare)
    {
        (compare.Key, compare.RangeEnd, compare.Result) = (keys.Key, keys.End, (CompareResult)comparison);
        Message = compare;
    }

    internal Compare Message { get; init; }

    /// <summary>Whether the key already has the prefix of any namespace, so that the condition means the same in all of them.</summary>
    internal bool HasFullKey { get; init; }

    /// <summary>Holds if the key exists, or any key of the range.</summary>
    public static V3Condition Exists(V3KeyRange keys) => CreateRevisionIs(keys, 0, V3Comparison.Greater);

    /// <summary>Holds if the key does not exist, or no key of the range.</summary>
    public static V3Condition Missing(V3KeyRange keys) => CreateRevisionIs(keys, 0);

    /// <summary>Compares the value. Never holds for a missing key.</summary>
    public static V3Condition ValueIs(V3KeyRange keys, V3Bytes value, V3Comparison comparison = V3Comparison.Equal) =>
        new(keys, comparison, new Compare { Target = CompareTarget.Value, Value = value.Bytes });

    /// <summary>Compares the revision of the last change.</summary>
    public static V3Condition ModRevisionIs(V3KeyRange keys, long revision, V3Comparison comparison = V3Comparison.Equal) =>
        new(keys, comparison, new Compare { Target = CompareTarget.Mod, ModRevision = revision });

    /// <summary>Compares the revision that created the key.</summary>
    public static V3Condition CreateRevisionIs(V3KeyRange keys, long revision, V3Comparison comparison = V3Comparison.Equal) =>
        new(keys, comparison, new Compare { Target = CompareTarget.Create, CreateRevision = revision });

    /// <summary>Compares the number of writes since the key was created.</summary>
    public static V3Condition VersionIs(V3KeyRange keys, long version, V3Comparison comparison = V3Comparison.Equal) =>
        new(keys, comparison, new Compare { Target = CompareTarget.Version, Version = version });

    /// <summary>Compares the ID of the key's lease.</summary>
    public static V3Condition LeaseIs(V3KeyRange keys, long leaseId, V3Comparison comparison = V3Comparison.Equal) =>
        new(keys, comparison, new Compare { Target = CompareTarget.Lease, Lease = leaseId });
}
