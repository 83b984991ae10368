using System.Diagnostics.CodeAnalysis;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Quotas;

/// <summary>A limit on stored data, in the steps that <see cref="QuotaAdmission"/> takes for a write.</summary>
internal interface IQuota<in TWrite>
{
    /// <summary>Reserves space if the write fits together with all writes in flight. Otherwise names the queue to wait in.</summary>
    bool TryReserve(Reservation room, TWrite write, [NotNullWhen(false)] out Budget? queue);

    /// <summary>Brings the usage up to date, and frees what it may, before the write is queued.</summary>
    Task PrepareAsync(TWrite write, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Reserves space or refuses the write. Returns false if the write does not fit now, but may soon.</summary>
    bool TryDecide(Reservation room, TWrite write, out ProposalResult.Failed? refusal);
}
