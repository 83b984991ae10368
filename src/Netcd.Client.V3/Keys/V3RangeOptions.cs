using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Keys;

/// <summary>How a range is read.</summary>
public sealed record V3RangeOptions
{
    /// <summary>The revision to read; zero for the current one.</summary>
    public long Revision { get; init; }

    /// <summary>The maximum number of keys in all pages together; zero for no limit.</summary>
    public long Limit { get; init; }

    /// <summary>The maximum number of keys in one response. Default 1000.</summary>
    public int PageSize { get; init; } = 1000;

    /// <summary>Whether to leave out the values.</summary>
    public bool KeysOnly { get; init; }

    /// <summary>Whether one member may respond alone. That works without a quorum, but the result may be stale.</summary>
    public bool Serializable { get; init; }

    internal RangeRequest ToRequest(V3KeyRange range) => new()
    {
        Key = range.Key,
        RangeEnd = range.End,
        Revision = Revision,
        Limit = Limit,
        KeysOnly = KeysOnly,
        Serializable = Serializable,
    };
}
