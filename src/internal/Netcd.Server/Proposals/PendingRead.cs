using Netcd.Raft;

namespace Netcd.Server.Proposals;

/// <summary>A request that waits for a read index.</summary>
internal readonly record struct PendingRead(ulong RequestId, ReadKind Kind, long[] RenewedLeases)
{
    /// <summary>The follower that has forwarded it, and its term at that time.</summary>
    public (MemberId Id, ulong Term) Sender { get; init; }
}

internal enum ReadKind
{
    Client,

    /// <summary>No client waits for it, so a busy leader starts no fair queuing.</summary>
    Background,

    /// <summary>It reads only its leases, so it need not wait for an entry that leaves them alone.</summary>
    Renewal,

    /// <summary>It reads the keys of a lease, which a deletion takes away one by one.</summary>
    LeaseKeys,
}
