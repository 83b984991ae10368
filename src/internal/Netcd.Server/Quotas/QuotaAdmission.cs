using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Quotas;

/// <summary>Decides whether a write fits, in the same way for the v2 keys, the v3 store and a prefix. Thread-safe.</summary>
/// <remarks>
/// The decision precedes the proposal, because an entry in the log is always applied, as etcd applies it. Only stored data refuses a
/// write. Writes in flight may fail or add nothing, so they only delay it, and for at most the request timeout.
/// </remarks>
internal sealed class QuotaAdmission(Proposer proposals, TimeSpan timeout, TimeProvider time)
{
    /// <summary>Returns why the write must not be proposed, or null. Hold the reservation until the proposal completes.</summary>
    public ValueTask<ProposalResult.Failed?> ReserveAsync<TWrite>(
        IQuota<TWrite> quota, Reservation room, TWrite write, CancellationToken cancellationToken) =>
        quota.TryReserve(room, write, out var queue) ? default : WaitAsync(quota, room, write, queue, cancellationToken);

    private async ValueTask<ProposalResult.Failed?> WaitAsync<TWrite>(
        IQuota<TWrite> quota, Reservation room, TWrite write, Budget queue, CancellationToken cancellationToken)
    {
        // The client may have deleted, compacted or ended an alarm at another member, and this member may not have applied that yet.
        var startedAt = time.GetTimestamp();
        if (await proposals.ConfirmLeadershipAsync(cancellationToken) is { } failed)
        {
            return failed;
        }

        await quota.PrepareAsync(write, cancellationToken);
        ProposalResult.Failed? refusal = null;
        var timeLeft = timeout - time.GetElapsedTime(startedAt);
        var isDecided = await queue.WaitAsync(() => quota.TryDecide(room, write, out refusal), timeLeft, cancellationToken);
        return isDecided ? refusal : ProposalResult.TooManyRequests;
    }
}
