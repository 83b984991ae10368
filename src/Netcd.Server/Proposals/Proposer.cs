using Netcd.Mvcc.Commands;
using Netcd.Raft.Roles;
using Netcd.Server.Driver;
using Netcd.Server.Membership;
using Netcd.Server.Reads;
using Netcd.Server.Tracing;
using Netcd.Wire;

namespace Netcd.Server.Proposals;

/// <summary>The way into the log for commands, and to a read that misses no write. Thread-safe.</summary>
public sealed class Proposer
{
    private readonly DriverInbox _inbox;
    private readonly PendingProposals _pending;
    private readonly RequestIdSequence _requestIds;
    private readonly ClusterMembership _membership;
    private readonly RaftProgress _progress;
    private readonly SteadyClock _clock;
    private readonly Task _timeKnown;
    private readonly LogOnDisk _log;
    private readonly PeerCapabilities _capabilities;

    /// <param name="inbox">Where the driver finds what is proposed.</param>
    /// <param name="pending">The requests that wait for an answer.</param>
    /// <param name="requestIds">Numbers that no other request has.</param>
    /// <param name="membership">Says whether this member is alone.</param>
    /// <param name="progress">Says whether it leads.</param>
    /// <param name="clock">By which keys expire.</param>
    /// <param name="timeKnown">Ends when that clock is the cluster's.</param>
    /// <param name="log">Says whether the disk is full.</param>
    /// <param name="capabilities">Says whether all members know requests of the v3 API.</param>
    internal Proposer(
        DriverInbox inbox,
        PendingProposals pending,
        RequestIdSequence requestIds,
        ClusterMembership membership,
        RaftProgress progress,
        SteadyClock clock,
        Task timeKnown,
        LogOnDisk log,
        PeerCapabilities capabilities)
    {
        (_inbox, _pending, _requestIds, _membership) = (inbox, pending, requestIds, membership);
        (_progress, _clock, _timeKnown, _log, _capabilities) = (progress, clock, timeKnown, log, capabilities);
    }

    /// <summary>Has a command replicated and applied. Never throws for what became of it.</summary>
    /// <remarks>
    /// Cancelling ends the wait only: the command may still be committed. So may one whose result says that it
    /// failed: it may have been late, not lost. While there is no leader, a command waits for one.
    /// </remarks>
    public ValueTask<ProposalResult> ProposeAsync(KeyCommand command, CancellationToken cancellationToken) =>
        ProposeAsync(command, isBriefAfter: false, cancellationToken);

    /// <summary>Has a command replicated and applied, and its caller go on quickly. Never throws for what became of it.</summary>
    /// <param name="command">What is to be done.</param>
    /// <param name="isBriefAfter">
    /// Whether what the caller does next is as short as an answer to a client. If nobody else waits, the driver then does it
    /// itself: to wake another thread for it would take longer.
    /// </param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async ValueTask<ProposalResult> ProposeAsync(KeyCommand command, bool isBriefAfter, CancellationToken cancellationToken)
    {
        if (_log.IsDiskFull)
        {
            return _pending.Refuse(ProposalResult.NoSpace);
        }

        using var span = Spans.Source.StartActivity("propose");
        var requestId = _requestIds.Next();
        var result = _pending.Add(requestId, isBriefAfter); // Before it is posted, or its end could be missed.
        if (command.ExpirationNs != 0 && !_timeKnown.IsCompleted)
        {
            // What this system's clock says may be hours from what the cluster's does; the moment of expiry is set right then.
            var stepped = _clock.SteppedNs;
            await Task.WhenAny(_timeKnown, result);
            command = command with { ExpirationNs = command.ExpirationNs + (_clock.SteppedNs - stepped) };
        }

        var data = KeyCommandCodec.Encode(command with { RequestId = requestId });
        if (!_inbox.TryPropose(new Proposal(requestId, data)))
        {
            _pending.Complete(requestId, ProposalResult.TooManyRequests);
        }

        return await result.WaitAsync(cancellationToken);
    }

    /// <inheritdoc cref="ProposeRequestAsync(EntryKind, ReadOnlyMemory{byte}, int, bool, CancellationToken)"/>
    public ValueTask<ProposalResult> ProposeRequestAsync(
        EntryKind field, ReadOnlyMemory<byte> request, int bytesMax, CancellationToken cancellationToken) =>
        ProposeRequestAsync(field, request, bytesMax, isBriefAfter: false, cancellationToken);

    /// <summary>Has a request of the v3 API replicated and applied, in the same way.</summary>
    /// <param name="field">What is asked for.</param>
    /// <param name="request">Its message.</param>
    /// <param name="bytesMax">How long the entry in the log may be.</param>
    /// <param name="isBriefAfter">See <see cref="ProposeAsync(KeyCommand, bool, CancellationToken)"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async ValueTask<ProposalResult> ProposeRequestAsync(
        EntryKind field, ReadOnlyMemory<byte> request, int bytesMax, bool isBriefAfter, CancellationToken cancellationToken)
    {
        // Every v3 request passes here, so the log gets none that the applier cannot decode.
        if (LogCommandCodec.DecodeBody(field, request) is LogCommand.Malformed malformed)
        {
            return new ProposalResult.Malformed(malformed.Reason);
        }

        if (_log.IsDiskFull)
        {
            return _pending.Refuse(ProposalResult.NoSpace);
        }

        if (await _capabilities.FindObstacleAsync(cancellationToken) is { } obstacle)
        {
            return _pending.Refuse(obstacle);
        }

        var requestId = _requestIds.Next();
        var data = LogCommandCodec.Encode(requestId, field, request.Span);
        if (data.Length > bytesMax)
        {
            return _pending.Refuse(ProposalResult.TooLarge);
        }

        using var span = Spans.Source.StartActivity("propose");
        var result = _pending.Add(requestId, isBriefAfter); // Before it is posted, or its end could be missed.
        if (!_inbox.TryPropose(new Proposal(requestId, data)))
        {
            _pending.Complete(requestId, ProposalResult.TooManyRequests);
        }

        return await result.WaitAsync(cancellationToken);
    }

    /// <summary>
    /// Waits until this member may serve a linearizable read: a client that got an answer before this call began will find
    /// its write in the store. Null when it may; otherwise why not.
    /// </summary>
    /// <remarks>
    /// A leader without other members needs no round of messages (thesis §6.4): nobody else can have been elected,
    /// and it answers a write only after it is applied. In a cluster all who wait share one: see
    /// <see cref="ReadRounds"/>.
    /// </remarks>
    public async ValueTask<ProposalResult.Failed?> ConfirmLeadershipAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_membership.IsAlone)
        {
            return _progress.Role == Role.Leader ? null : ProposalResult.TimedOut;
        }

        var requestId = _requestIds.Next();
        var result = _pending.Add(requestId); // Before it is posted, or its end could be missed.
        if (!_inbox.TryRead(requestId))
        {
            _pending.Complete(requestId, ProposalResult.TooManyRequests);
        }

        return await result.WaitAsync(cancellationToken) as ProposalResult.Failed;
    }
}
