namespace Netcd.Client.V3.Connections;

/// <summary>How a request may be retried.</summary>
/// <param name="IsIdempotent">Whether the request may be repeated after it was sent.</param>
internal readonly record struct RpcPolicy(bool IsIdempotent)
{
    public static RpcPolicy Read => new(IsIdempotent: true);

    public static RpcPolicy Write => new(IsIdempotent: false);

    public static RpcPolicy LongRead => Read with { IsLongRunning = true };

    public static RpcPolicy LongWrite => Write with { IsLongRunning = true };

    /// <summary>Replaces the request timeout of the options.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Whether a member without a leader must refuse the request instead of waiting for one.</summary>
    public bool RequiresLeader { get; init; }

    /// <summary>Whether to report that a member has no leader instead of trying again.</summary>
    public bool FailsWithoutLeader { get; init; }

    /// <summary>
    /// Whether to try again after any fault of a member. For what keeps a session or a watch alive. A first request reports the fault
    /// instead, because it may come from an endpoint that is no member at all.
    /// </summary>
    public bool RetriesMemberFaults { get; init; }

    /// <summary>Whether the request is slow by nature, or stalls its member. It starts no health check, and none ends it.</summary>
    public bool IsLongRunning { get; init; }

    /// <summary>Whether the request is the login, which has no token.</summary>
    public bool IsLogin { get; init; }
}
