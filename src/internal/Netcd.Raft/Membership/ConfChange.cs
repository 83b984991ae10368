namespace Netcd.Raft.Membership;

/// <summary>A single-member configuration change. It takes effect when its entry is applied.</summary>
public sealed record ConfChange
{
    /// <summary>The proposer's request ID. Zero in the entries that bootstrap a cluster.</summary>
    public ulong RequestId { get; init; }

    public required ConfChangeType Type { get; init; }

    public required MemberId Member { get; init; }

    /// <summary>The server's data about the member, opaque to Raft. Empty for a removal.</summary>
    public ReadOnlyMemory<byte> Context { get; init; }
}
