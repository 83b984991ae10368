using Netcd.Raft;

namespace Netcd.Server.V3.Leases;

/// <summary>The renewals that a follower forwards.</summary>
/// <param name="Leases">At least one.</param>
public sealed record RenewRequest(long[] Leases)
{
    /// <summary>The follower, and its term after these renewals had arrived. An etcd member sends neither.</summary>
    public (MemberId Id, ulong Term) Sender { get; init; }
}
