namespace Netcd.Transport.Outbound;

/// <summary>Why a peer was unreachable or rejected a request. Immutable.</summary>
/// <param name="Cause">The kind of failure. Logging is rate-limited per kind.</param>
/// <param name="Reason">etcd's text for the failure.</param>
/// <param name="Advice">What the operator can do; null if no action is needed.</param>
internal sealed record PeerFailure(string Cause, string Reason, string? Advice)
{
    /// <summary>The cause when the host responds that nothing listens at the port.</summary>
    public const string Refused = "refused";

    /// <summary>The cause when the peer knows another process with this member's ID.</summary>
    public const string Duplicate = "duplicate";

    /// <summary>The IDs of both clusters, if the peer belongs to another one.</summary>
    public (string Remote, string Local)? Clusters { get; init; }

    public override string ToString() => Advice is null ? Reason : $"{Reason}; {Advice}";
}
