using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Server.Admission;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility;
using Netcd.Server.Entries;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Scheduling;
using Netcd.Server.Time;
using Netcd.Wire;

namespace Netcd.Server.Proposals;

/// <summary>The entry point for proposals and linearizable reads. Thread-safe.</summary>
public sealed class Proposer
{
    /// <summary>With more waiters, the pool sends v2 responses sooner, while the driver still applies.</summary>
    private const int InlineV2WaitersMax = 4;

    private readonly DriverInbox _inbox;
    private readonly PendingProposals _pending;
    private readonly RequestIdSequence _requestIds;
    private readonly ClusterMembership _membership;
    private readonly RaftProgress _progress;
    private readonly SteadyClock _clock;
    private readonly Task _clockSynchronized;
    private readonly Func<ProposalResult.Failed?> _findDiskRefusal;
    private readonly MixedCluster _mixed;
    private readonly Func<Reservation, V2Command, CancellationToken, ValueTask<ProposalResult.Failed?>> _reserveV2;
    private readonly WriteScheduler _writes;

    /// <param name="inbox">Queues proposals for the driver.</param>
    /// <param name="pending">The proposals that wait for a result.</param>
    /// <param name="requestIds">Generates unique request IDs.</param>
    /// <param name="membership">Reports whether this is the only member.</param>
    /// <param name="progress">Reports whether this member is the leader.</param>
    /// <param name="clock">The clock for key expiry.</param>
    /// <param name="clockSynchronized">Completes when that clock is synchronized with the cluster.</param>
    /// <param name="findDiskRefusal">Returns why the disk takes no writes, or null.</param>
    /// <param name="mixed">Checks that no member would stop at a request.</param>
    /// <param name="reserveV2">Checks that a v2 write fits into memory.</param>
    /// <param name="writes">Decides when a proposal enters the inbox.</param>
    internal Proposer(
        DriverInbox inbox,
        PendingProposals pending,
        RequestIdSequence requestIds,
        ClusterMembership membership,
        RaftProgress progress,
        SteadyClock clock,
        Task clockSynchronized,
        Func<ProposalResult.Failed?> findDiskRefusal,
        MixedCluster mixed,
        Func<Reservation, V2Command, CancellationToken, ValueTask<ProposalResult.Failed?>> reserveV2,
        WriteScheduler writes)
    {
        (_inbox, _pending, _requestIds, _membership) = (inbox, pending, requestIds, membership);
        (_progress, _clock, _clockSynchronized, _findDiskRefusal) = (progress, clock, clockSynchronized, findDiskRefusal);
        (_mixed, _reserveV2, _writes) = (mixed, reserveV2, writes);
    }

    internal GuardCounters? Guards { get; init; }

    /// <summary>Whether an etcd may be among the members.</summary>
    public bool MayHaveEtcds => _mixed.Etcds.MayBePresent;

    /// <summary>Whether an etcd among the members may apply a transaction without checking all of its permissions.</summary>
    public bool MaySkipPermissions =>
        (_mixed.Etcds.ProposalRules & (ApplyRules.SkipsNestedPermissions | ApplyRules.SkipsTxnPutPermissions)) != ApplyRules.None;

    /// <summary>Proposes a command and waits until it is applied. Failures are returned, not thrown.</summary>
    /// <remarks>
    /// After a cancellation, the command may still be committed. So may one that reports a failure, since it may be late
    /// rather than lost. Without a leader, the command waits for one. If it is provably lost with a leader, it is proposed again.
    /// </remarks>
    public ValueTask<ProposalResult> ProposeAsync(V2Command command, CancellationToken cancellationToken) =>
        ProposeAsync(command, completeInline: false, cancellationToken);

    /// <summary>
    /// Proposes a command and waits until it is applied, optionally resuming the caller inline. Failures are returned, not thrown.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="completeInline">
    /// Whether the caller's continuation is as short as writing a response. It then runs on the driver's thread after the
    /// iteration, which is faster than waking another.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public ValueTask<ProposalResult> ProposeAsync(V2Command command, bool completeInline, CancellationToken cancellationToken) =>
        ProposeAsync(command, from: default, completeInline, cancellationToken);

    /// <summary>Like <see cref="ProposeAsync(V2Command, bool, CancellationToken)"/>, in a client's turn.</summary>
    public ValueTask<ProposalResult> ProposeAsync(
        V2Command command, Requester from, bool completeInline, CancellationToken cancellationToken) => _mixed.V2Gate.IsActive
        ? AdmitAsync(command, from, completeInline, cancellationToken)
        : SubmitAsync(command, from, completeInline, cancellationToken);

    /// <summary>Proposes a change of the cluster's state and waits until it is applied. Failures are returned, not thrown.</summary>
    /// <param name="command">The change.</param>
    /// <param name="asV2Put">Whether to propose it in the form that etcd 3.4 needs.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async ValueTask<ProposalResult> ProposeAsync(ClusterCommand command, bool asV2Put, CancellationToken cancellationToken)
    {
        if (asV2Put)
        {
            return await SubmitAsync(ClusterCommandCodec.ToV2Put(command), from: default, completeInline: false, cancellationToken);
        }

        if (_findDiskRefusal() is { } diskRefusal)
        {
            return _pending.Reject(diskRefusal);
        }

        var requestId = _requestIds.Next();
        var proposal = new Proposal(requestId, ClusterCommandCodec.Encode(command, requestId));
        return await PostAsync(proposal, from: default, completeInline: false, cancellationToken);
    }

    /// <inheritdoc cref="ProposeRequestAsync(EntryKind, ReadOnlyMemory{byte}, V3Identity, int, bool, CancellationToken)"/>
    public ValueTask<ProposalResult> ProposeRequestAsync(
        EntryKind field, ReadOnlyMemory<byte> request, int bytesMax, CancellationToken cancellationToken) =>
        ProposeRequestAsync(field, request, caller: default, bytesMax, completeInline: false, cancellationToken);

    /// <summary>Decodes a v3 request, proposes it and waits until it is applied. Failures are returned, not thrown.</summary>
    public ValueTask<ProposalResult> ProposeRequestAsync(
        EntryKind field, ReadOnlyMemory<byte> request, V3Identity caller, int bytesMax, bool completeInline,
        CancellationToken cancellationToken) =>
        ProposeRequestAsync(ProposalBody.Decode(field, request), caller, from: default, bytesMax, completeInline, cancellationToken);

    /// <summary>Proposes a v3 request and waits until it is applied. Failures are returned, not thrown.</summary>
    /// <param name="body">The request.</param>
    /// <param name="caller">Whose permissions count when the entry is applied.</param>
    /// <param name="from">In whose turn it is proposed.</param>
    /// <param name="bytesMax">The maximum size of the log entry.</param>
    /// <param name="completeInline">See <see cref="ProposeAsync(V2Command, bool, CancellationToken)"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async ValueTask<ProposalResult> ProposeRequestAsync(
        ProposalBody body, V3Identity caller, Requester from, int bytesMax, bool completeInline, CancellationToken cancellationToken)
    {
        // Every v3 request passes here, so the log gets none that the applier cannot decode.
        if (body.Defect is { } defect)
        {
            return new ProposalResult.Malformed(defect);
        }

        if (_findDiskRefusal() is { } diskRefusal)
        {
            return _pending.Reject(diskRefusal);
        }

        var field = body.Kind;
        if (await _mixed.FindV3RefusalAsync(field, cancellationToken) is { } rejection)
        {
            Guards?.Report(Guard.MixedCluster);
            return _pending.Reject(new ProposalResult.Failed(rejection));
        }

        var requestId = _requestIds.Next();
        var data = body.Encode(requestId, caller, _mixed.ProposalRulesFor(field));
        if (data.Length > bytesMax)
        {
            return _pending.Reject(ProposalResult.TooLarge);
        }

        return await PostAsync(new Proposal(requestId, data), from, completeInline, cancellationToken);
    }

    /// <summary>
    /// Waits until this member can serve a linearizable read: the store then has every write acknowledged before this call. Returns
    /// null on success, or the failure.
    /// </summary>
    /// <remarks>
    /// A leader without other members needs no round trip (thesis §6.4): no other leader can exist, and it acknowledges a write only
    /// after applying it. In a cluster, all waiting readers share one round: see <see cref="ReadIndexBatcher"/>.
    /// </remarks>
    public ValueTask<ProposalResult.Failed?> ConfirmLeadershipAsync(CancellationToken cancellationToken) =>
        ConfirmLeadershipAsync(ReadKind.Client, leases: [], sender: default, request: null, cancellationToken);

    /// <summary>The same for a client's request, whose wait is timed.</summary>
    public ValueTask<ProposalResult.Failed?> ConfirmLeadershipAsync(TimedRequest? request, CancellationToken cancellationToken) =>
        ConfirmLeadershipAsync(ReadKind.Client, leases: [], sender: default, request, cancellationToken);

    /// <summary>The same for a certain kind of read.</summary>
    internal ValueTask<ProposalResult.Failed?> ConfirmLeadershipAsync(ReadKind kind, CancellationToken cancellationToken) =>
        ConfirmLeadershipAsync(kind, leases: [], sender: default, request: null, cancellationToken);

    /// <summary>The same for a renewal, which needs only the entries that change its leases.</summary>
    internal ValueTask<ProposalResult.Failed?> ConfirmRenewalAsync(long[] leases, (MemberId Id, ulong Term) sender) =>
        ConfirmLeadershipAsync(ReadKind.Renewal, leases, sender, request: null, CancellationToken.None);

    private async ValueTask<ProposalResult.Failed?> ConfirmLeadershipAsync(
        ReadKind kind, long[] leases, (MemberId, ulong) sender, TimedRequest? request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_progress.LeadsAlone && _membership.IsAlone)
        {
            return null;
        }

        var requestId = _requestIds.Next();
        request?.BeginReadIndex();
        var isShort = kind == ReadKind.Renewal || request is { IsKeyRequest: true };
        var result = _pending.Add(requestId, isShort, request); // Register before posting, or the result could be missed.
        if (!_inbox.TryRead(new PendingRead(requestId, kind, leases) { Sender = sender }))
        {
            _pending.Complete(requestId, ProposalResult.TooManyRequests);
        }

        try
        {
            return await result.WaitAsync(cancellationToken) as ProposalResult.Failed;
        }
        catch (OperationCanceledException)
        {
            _pending.Abandon(requestId);
            throw;
        }
    }

    /// <summary>Proposes a v2 command unless an etcd would stop at it. The first one records that rollback to etcd is blocked.</summary>
    private async ValueTask<ProposalResult> AdmitAsync(
        V2Command command, Requester from, bool completeInline, CancellationToken cancellationToken)
    {
        if (await _mixed.V2Gate.FindRefusalAsync(cancellationToken) is { } refusal)
        {
            Guards?.Report(Guard.MixedCluster);
            return _pending.Reject(new ProposalResult.Failed(refusal) { IsRefusal = true });
        }

        return _mixed.V2Gate.FindMissingRecord() is { } record
            && await SubmitAsync(record, from: default, completeInline: false, cancellationToken) is ProposalResult.Failed failed
            ? failed
            : await SubmitAsync(command, from, completeInline, cancellationToken);
    }

    private async ValueTask<ProposalResult> SubmitAsync(
        V2Command command, Requester from, bool completeInline, CancellationToken cancellationToken)
    {
        if (_findDiskRefusal() is { } diskRefusal)
        {
            return _pending.Reject(diskRefusal);
        }

        using var room = new Reservation();
        if (await _reserveV2(room, command, cancellationToken) is { } refusal)
        {
            return _pending.Reject(refusal);
        }

        if (command.ExpirationNs != 0 && !_clockSynchronized.IsCompleted)
        {
            // The system clock may be hours off the cluster's. Wait for the synchronization, then correct the expiration time.
            var stepped = _clock.SteppedNs;
            if (await WaitForClockAsync() is { } failed)
            {
                return failed;
            }

            command = command with { ExpirationNs = command.ExpirationNs + (_clock.SteppedNs - stepped) };
        }

        var requestId = _requestIds.Next();
        var proposal = new Proposal(requestId, V2CommandCodec.Encode(command with { RequestId = requestId }));
        return await PostAsync(proposal, from, completeInline && _pending.Count < InlineV2WaitersMax, cancellationToken);
    }

    /// <summary>Waits as a request does, so that it times out and ends with the member.</summary>
    private async Task<ProposalResult.Failed?> WaitForClockAsync()
    {
        var requestId = _requestIds.Next();
        var result = _pending.Add(requestId);
        await Task.WhenAny(_clockSynchronized, result);
        _pending.Complete(requestId, ProposalResult.Done);
        return await result as ProposalResult.Failed;
    }

    private async ValueTask<ProposalResult> PostAsync(
        Proposal proposal, Requester from, bool completeInline, CancellationToken cancellationToken)
    {
        using var span = ServerActivitySource.Source.StartActivity("propose");
        from.Request?.BeginProposal(proposal.RequestId);
        var repeatable = new RepeatableWrite(proposal.Data, cancellationToken.CanBeCanceled ? cancellationToken : from.Left);
        var result = _pending.Add(proposal.RequestId, completeInline, from.Request, repeatable); // Before posting, or it could be missed.
        using var turn = _writes.Submit(proposal, from);
        try
        {
            return await result.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            _pending.Abandon(proposal.RequestId); // If it waits for a leader, it is dropped: its client is about to retry.
            throw;
        }
    }
}
