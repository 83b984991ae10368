namespace Netcd.Mvcc.Requests;

/// <summary>Reads the keys of a range.</summary>
public sealed record RangeRequest(KeyRange Keys) : KeyRequest
{
    /// <summary>How many keys to give at most; 0 or below: all.</summary>
    public long Limit { get; init; }

    /// <summary>The revision to read at; 0 or below: the newest.</summary>
    public long Revision { get; init; }

    public SortOrder Order { get; init; }

    public SortTarget Target { get; init; }

    /// <summary>Whether the member may respond without a read index, and so with stale data.</summary>
    public bool IsSerializable { get; init; }

    /// <summary>Whether values are left out of the answer.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>Whether only the number of keys is asked for.</summary>
    public bool CountOnly { get; init; }

    /// <summary>The lowest revision of the last put; 0: any. So with the other three.</summary>
    public long ModRevisionMin { get; init; }

    public long ModRevisionMax { get; init; }

    public long CreateRevisionMin { get; init; }

    public long CreateRevisionMax { get; init; }

    internal bool IsFiltered => (ModRevisionMin | ModRevisionMax | CreateRevisionMin | CreateRevisionMax) != 0;
}

/// <summary>The order of the keys in an answer.</summary>
public enum SortOrder
{
    /// <summary>That of the keys; rising if something else is to be compared.</summary>
    None,
    Ascending,
    Descending,
}

/// <summary>What is compared to order them.</summary>
public enum SortTarget
{
    Key,
    Version,
    CreateRevision,
    ModRevision,
    Value,
}
