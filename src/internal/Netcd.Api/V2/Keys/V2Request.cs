namespace Netcd.Api.V2.Keys;

/// <summary>The validated parameters of a v2 keys request. The defaults are those of a request without parameters.</summary>
internal sealed record V2Request
{
    /// <summary>The request without parameters. Most reads share this instance.</summary>
    public static readonly V2Request Default = new();

    /// <summary>0 if absent.</summary>
    public ulong PrevIndex { get; init; }

    /// <summary>0 if absent.</summary>
    public ulong WaitIndex { get; init; }

    public bool Recursive { get; init; }

    public bool Sorted { get; init; }

    public bool Wait { get; init; }

    public bool Directory { get; init; }

    public bool Quorum { get; init; }

    public bool Stream { get; init; }

    /// <summary>Whether a watch uses netcd's extensions; see <see cref="WatchHints"/>.</summary>
    public bool Hints { get; init; }

    /// <summary>Empty if absent.</summary>
    public byte[] PrevValue { get; init; } = [];

    public bool NoValueOnSuccess { get; init; }

    /// <summary>Null if absent. Any 64-bit number is allowed; see <see cref="TtlArithmetic"/>.</summary>
    public ulong? TtlSeconds { get; init; }

    public bool? PrevExist { get; init; }

    public bool? Refresh { get; init; }

    /// <summary>Empty if absent.</summary>
    public byte[] Value { get; init; } = [];
}
