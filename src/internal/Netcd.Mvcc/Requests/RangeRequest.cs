namespace Netcd.Mvcc.Requests;

/// <summary>Reads the keys in a range.</summary>
public sealed record RangeRequest(KeyRange Keys) : MvccRequest
{
    /// <summary>The maximum number of keys to return. 0 or less means no limit.</summary>
    public long Limit { get; init; }

    /// <summary>The revision to read at. 0 or less means the current one.</summary>
    public long Revision { get; init; }

    public SortOrder Order { get; init; }

    public SortTarget Target { get; init; }

    /// <summary>Whether the member may respond without a read index, and so with stale data.</summary>
    public bool IsSerializable { get; init; }

    /// <summary>Whether to omit values from the response.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>Whether to return only the number of keys.</summary>
    public bool CountOnly { get; init; }

    /// <summary>The minimum mod revision of the keys returned. For this and the next three filters, 0 means no bound.</summary>
    public long ModRevisionMin { get; init; }

    public long ModRevisionMax { get; init; }

    public long CreateRevisionMin { get; init; }

    public long CreateRevisionMax { get; init; }

    internal bool IsFiltered => (ModRevisionMin | ModRevisionMax | CreateRevisionMin | CreateRevisionMax) != 0;
}

/// <summary>The order of the keys in a response.</summary>
public enum SortOrder
{
    /// <summary>Key order, or ascending if the sort target is not the key.</summary>
    None,
    Ascending,
    Descending,
}

/// <summary>The field to sort by.</summary>
public enum SortTarget
{
    Key,
    Version,
    CreateRevision,
    ModRevision,
    Value,
}
