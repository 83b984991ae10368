using Netcd.Store.V2;

namespace Netcd.Server.Entries;

/// <summary>A v2 command in the Raft log (etcdserverpb.Request). Immutable.</summary>
public sealed record V2Command
{
    /// <summary>Lets the proposing member find the command's waiter. Set when it is proposed.</summary>
    public ulong RequestId { get; init; }

    public required V2Method Method { get; init; }

    /// <summary>The key with its key space, such as <c>/1/foo</c>.</summary>
    public KeyPath Path { get; init; } = KeyPath.Root;

    public byte[] Value { get; init; } = [];

    public bool Directory { get; init; }

    /// <summary>The value to compare with, or empty for no comparison.</summary>
    public byte[] PrevValue { get; init; } = [];

    /// <summary>The modified index to compare with, or 0 for no comparison.</summary>
    public ulong PrevIndex { get; init; }

    public bool? PrevExist { get; init; }

    /// <summary>When the key expires, in ns since the Unix epoch; 0 for never.</summary>
    public long ExpirationNs { get; init; }

    public bool Recursive { get; init; }

    public bool Sorted { get; init; }

    /// <summary>The leader's clock in ns since the Unix epoch; only in <see cref="V2Method.Sync"/>.</summary>
    public long TimeNs { get; init; }

    public bool? Refresh { get; init; }

    /// <summary>Whether the command is a compare-and-swap or compare-and-delete.</summary>
    public bool IsConditional => PrevIndex > 0 || PrevValue.Length > 0;
}
