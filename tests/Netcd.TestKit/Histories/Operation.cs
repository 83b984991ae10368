namespace Netcd.TestKit.Histories;

/// <summary>The kind of a client operation. Each is one request on one key.</summary>
public enum OperationKind
{
    /// <summary>A read that must be linearizable (<c>quorum=true</c>).</summary>
    Get,

    /// <summary>An unconditional write.</summary>
    Set,

    /// <summary>A write if the key does not exist (<c>prevExist=false</c>).</summary>
    Create,

    /// <summary>A write if the key exists (<c>prevExist=true</c>).</summary>
    Update,

    /// <summary>A write if the key has the previous value, the previous index, or both.</summary>
    CompareAndSwap,

    /// <summary>A deletion if the key exists.</summary>
    Delete,

    /// <summary>A deletion if the key has the previous value, the previous index, or both.</summary>
    CompareAndDelete,

    /// <summary>A new TTL for an existing key, which keeps its value (<c>refresh=true</c>).</summary>
    Refresh,
}

/// <summary>One client operation: its request, its outcome and its times.</summary>
/// <remarks>
/// Times come from one monotonic clock, and only their order matters. An operation takes effect between its invocation and its return.
/// If its <see cref="Outcome"/> is unknown, it takes effect at any time after its invocation or never, and its return time is ignored.
/// An operation that certainly had no effect (no connection) does not belong in a history.
/// </remarks>
public sealed record Operation
{
    /// <summary>The client, for reports only. A client may have several operations in flight.</summary>
    public required string Client { get; init; }

    public required string Key { get; init; }

    public required OperationKind Kind { get; init; }

    public required long InvokedAt { get; init; }

    /// <summary>When the client received the response or timed out.</summary>
    public required long ReturnedAt { get; init; }

    /// <summary>The written value, or null for reads and deletions.</summary>
    public string? Value { get; init; }

    /// <summary>The value that a comparison expects, or null if it does not compare the value.</summary>
    public string? PreviousValue { get; init; }

    /// <summary>The modifiedIndex that a comparison expects, or 0 if it does not compare the index.</summary>
    public ulong PreviousIndex { get; init; }

    /// <summary>The minimum lifetime of the written value, or null if it does not expire.</summary>
    public TimeSpan? Ttl { get; init; }

    /// <summary>
    /// Whether the write has a TTL. The linearizability check lets such a key disappear at any time; see <see cref="ExpiryChecker"/>.
    /// </summary>
    public bool Expires => Ttl is not null;

    public required Outcome Outcome { get; init; }

    /// <summary>Whether it changes the key if it succeeds.</summary>
    public bool IsWrite => Kind != OperationKind.Get;

    /// <summary>Whether it removes the key if it succeeds.</summary>
    public bool IsDeletion => Kind is OperationKind.Delete or OperationKind.CompareAndDelete;

    /// <summary>Whether it is a write that was acknowledged as successful.</summary>
    public bool IsAcknowledgedWrite => IsWrite && Outcome.Kind == OutcomeKind.Done;

    /// <summary>Formats the operation as one line of a report.</summary>
    public override string ToString()
    {
        var request = Value is null ? $"{Kind} {Key}" : $"{Kind} {Key} = {Value}";
        var expected = (PreviousValue, PreviousIndex) switch
        {
            (null, 0) => "",
            (null, _) => $" if at {PreviousIndex}",
            (_, 0) => $" if {PreviousValue}",
            _ => $" if {PreviousValue} at {PreviousIndex}",
        };
        return $"{Client}: {request}{expected}{(Expires ? " with TTL" : "")} -> {Outcome}";
    }
}
