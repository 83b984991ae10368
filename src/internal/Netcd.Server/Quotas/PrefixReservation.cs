using Netcd.Server.Proposals;

namespace Netcd.Server.Quotas;

/// <summary>Holds a part of some prefixes' quotas for a write in flight. Dispose of it once, when the proposal has ended.</summary>
public readonly struct PrefixReservation : IDisposable
{
    private readonly List<PrefixCharge>? _charges;

    internal PrefixReservation(List<PrefixCharge>? charges) => _charges = charges;

    /// <summary>Why the write must not be proposed, or null.</summary>
    public ProposalResult.Failed? Failure { get; internal init; }

    /// <summary>Whether that is a quota, and no passing failure.</summary>
    public bool IsOverQuota { get; internal init; }

    public void Dispose() => _charges?.ForEach(static charge => charge.Account.Release(charge));
}
