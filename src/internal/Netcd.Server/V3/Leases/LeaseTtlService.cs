using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Wire;

namespace Netcd.Server.V3.Leases;

/// <summary>Renews leases and reads their TTLs on any member, by forwarding to the leader, which runs the clocks. Thread-safe.</summary>
public sealed class LeaseTtlService
{
    /// <summary>Renewals of one stream in flight.</summary>
    private const int StreamWindow = 512;

    /// <summary>Requests in flight to the leader, each on a connection of its own.</summary>
    private const int BatchesMax = 4;
    private const int SingleRequestsMax = 64;

    private readonly MvccReader _revisions;
    private readonly LeaseClocks _clocks;
    private readonly Proposer _proposals;
    private readonly IMemberThreads _threads;
    private readonly TimeProvider _time;
    private readonly LeaseRequestQueue<long> _renewals;
    private readonly LeaseRequestQueue<(long Lease, bool WithKeys)> _reads;
    private readonly GuardCounters _guards;

    internal LeaseTtlService(
        MvccReader revisions,
        LeaseClocks clocks,
        LeaseForwarder forwarder,
        LeaderObserver leaders,
        Proposer proposals,
        TimeProvider time,
        MemberOptions options)
    {
        _guards = options.Guards;
        (_revisions, _clocks, _proposals, _time) = (revisions, clocks, proposals, time);
        _threads = options.Threads;
        _renewals = new(
            leaders, () => forwarder.SendsBatches ? (BatchesMax, LeaseMessages.BatchLeasesMax) : (SingleRequestsMax, 1), SendRenewalsAsync,
            options.RequestTimeout, time, options.Threads);
        _reads = new(
            leaders, static () => (SingleRequestsMax, 1), SendReadAsync, options.RequestTimeout, time, options.Threads);

        // This member may have become the leader while the requests waited.
        async Task<LeaseTtl[]?> SendRenewalsAsync(long[] leases, CancellationToken token)
        {
            var request = new RenewRequest(leases);
            return await RenewLocalAsync(request, token) ?? await forwarder.RenewAsync(request, token);
        }

        async Task<LeaseTtl[]?> SendReadAsync((long Lease, bool WithKeys)[] single, CancellationToken token)
        {
            var (lease, withKeys) = single[0];
            var ttl = await ReadLocalAsync(lease, withKeys, token) ?? await forwarder.ReadAsync(lease, withKeys, token);
            return ttl is null ? null : [ttl];
        }
    }

    /// <summary>Renews a lease.</summary>
    /// <returns>The new TTL, <see cref="LeaseTtl.NotFound"/> if there is no such lease, or null if no leader responded in time.</returns>
    public async ValueTask<LeaseTtl?> RenewAsync(long lease, CancellationToken cancellationToken)
    {
        var startedAt = _time.GetTimestamp();
        return (await RenewLocalAsync(new RenewRequest([lease]), cancellationToken))?[0]
            ?? await _renewals.SendAsync(lease, startedAt, cancellationToken)
            ?? _guards.Report<LeaseTtl?>(Guard.LeaseQuorum, refusal: null);
    }

    /// <summary>Renews the leases of a keep-alive stream, several at a time, and yields the results in order.</summary>
    public IAsyncEnumerable<(long Lease, LeaseTtl? Time)> RenewAllAsync(
        IAsyncEnumerable<long> leases, CancellationToken cancellationToken) =>
        Pipelining.SelectAsync<long, (long, LeaseTtl?)>(
            leases, async (lease, token) => (lease, await RenewAsync(lease, token)), StreamWindow, cancellationToken);

    /// <summary>Reads a lease's remaining TTL. The results are the same as for a renewal.</summary>
    public async ValueTask<LeaseTtl?> ReadAsync(long lease, bool withKeys, CancellationToken cancellationToken)
    {
        var startedAt = _time.GetTimestamp();
        return await ReadLocalAsync(lease, withKeys, cancellationToken)
            ?? await _reads.SendAsync((lease, withKeys), startedAt, cancellationToken);
    }

    /// <summary>Renews leases with one read index if this member leads; else returns null.</summary>
    public ValueTask<LeaseTtl[]?> RenewLocalAsync(RenewRequest request, CancellationToken cancellationToken)
    {
        var renewal = _clocks.IsRunning ? ConfirmRenewalsAsync(request) : default;
        return renewal.IsCompleted ? renewal : new(renewal.AsTask().WaitAsync(cancellationToken));
    }

    /// <summary>Outlives a client that gives up, so that the whole stall is measured. The read index has its own timeout.</summary>
    private async ValueTask<LeaseTtl[]?> ConfirmRenewalsAsync(RenewRequest request)
    {
        var leases = request.Leases;
        var pinned = Array.FindAll(leases, _clocks.TryBeginRenewal);
        try
        {
            if (await _proposals.ConfirmRenewalAsync(leases, request.Sender) is not null || !_clocks.IsRunning)
            {
                return null;
            }

            var renewed = new LeaseTtl[leases.Length];
            List<(long, long)> checkpoints = [];
            for (var i = 0; i < leases.Length; i++)
            {
                if (_clocks.Renew(leases[i]) is not { } seconds)
                {
                    return null;
                }

                renewed[i] = LeaseTtl.Renewed(seconds);
                if (seconds > 0 && _clocks.HasCheckpoint(leases[i]))
                {
                    checkpoints.Add((leases[i], 0));
                }
            }

            return checkpoints.Count == 0 || await ClearCheckpointsAsync(checkpoints) ? renewed : null;
        }
        finally
        {
            foreach (var lease in pinned)
            {
                _clocks.EndRenewal(lease);
            }
        }
    }

    /// <summary>Logs that leases have their full TTLs again. Otherwise the next leader would expire them early.</summary>
    private async ValueTask<bool> ClearCheckpointsAsync(List<(long, long)> checkpoints) => await _proposals.ProposeRequestAsync(
        EntryKind.LeaseCheckpoint, V3CommandCodec.EncodeCheckpoints(checkpoints), int.MaxValue, CancellationToken.None)
        is ProposalResult.V3Applied;

    /// <summary>
    /// Reads a lease's TTL for another member. As in etcd, a follower can still report that a lease does not exist. Otherwise it
    /// returns null.
    /// </summary>
    public async ValueTask<LeaseTtl?> ReadForPeerAsync(long lease, bool withKeys, CancellationToken cancellationToken) =>
        await ReadLocalAsync(lease, withKeys, cancellationToken)
        ?? (await _proposals.ConfirmLeadershipAsync(cancellationToken) is null && !_revisions.Leases.TryFind(lease, out _)
            ? LeaseTtl.NotFound
            : null);

    /// <summary>Reads a lease's TTL if this member is the leader. Otherwise returns null.</summary>
    private async ValueTask<LeaseTtl?> ReadLocalAsync(long lease, bool withKeys, CancellationToken cancellationToken)
    {
        if (!await ConfirmLeadAsync(withKeys ? ReadKind.LeaseKeys : ReadKind.Client, cancellationToken))
        {
            return null;
        }

        if (withKeys)
        {
            var work = LongWork.ForResponse(_revisions.Leases.CountKeysOf(lease), _revisions.Leases.MeasureKeysOf(lease));
            await _threads.SwitchFor(work, cancellationToken);
        }

        return Find();

        // Read the keys first: if the lease still exists afterwards, they were its keys.
        LeaseTtl? Find()
        {
            var keys = withKeys ? _revisions.Leases.KeysOf(lease) : [];
            return !_revisions.Leases.TryFind(lease, out var found) ? LeaseTtl.NotFound
                : _clocks.MillisecondsLeft(lease) is { } ms ? new LeaseTtl(ms / 1000, found.TtlSeconds, keys) { MillisecondsLeft = ms }
                : null; // The lease exists but has no clock, so this member has just lost leadership.
        }
    }

    /// <summary>Waits for a read index: another member may have acknowledged a grant or a revocation, or may lead by now.</summary>
    private async ValueTask<bool> ConfirmLeadAsync(ReadKind kind, CancellationToken cancellationToken) =>
        _clocks.IsRunning && await _proposals.ConfirmLeadershipAsync(kind, cancellationToken) is null && _clocks.IsRunning;
}
