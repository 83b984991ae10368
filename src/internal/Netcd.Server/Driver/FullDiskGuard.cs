using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Options;

namespace Netcd.Server.Driver;

/// <summary>Decides when a member with a full disk disconnects its clients. The driver updates it, and any thread may read it.</summary>
/// <remarks>
/// <para>
/// Patroni and Go's client leave a member only when its connections fail, as they do when an etcd exits on a full disk. But they gain by
/// that only if the other members take writes. Otherwise this one should go on serving reads and renewals.
/// </para>
/// <para>
/// So a follower reports its disk in each heartbeat response, and the leader's next heartbeat says whether the cluster commits without it.
/// That must hold for an election timeout, since disks of one size fill at almost the same time. A leader first hands over.
/// An etcd or an older netcd says nothing as the leader, so the guard does not act under one.
/// </para>
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "Its token source has no timer, and callers may hold its token after a stop.")]
public sealed class FullDiskGuard
{
    private readonly RaftNode _node;
    private readonly SuccessorChoice _successors;
    private readonly MemberOptions _options;
    private readonly ILogger _logger;
    private volatile CancellationTokenSource _nextStart = new();
    private volatile bool _isActive;
    private long _ticksFull; // Restarts whenever the leader may need this member.
    private long _ticksSinceHeartbeat;
    private ulong _heardTerm;
    private ulong _lastIndexWhenFull;

    internal FullDiskGuard(RaftNode node, SuccessorChoice successors, MemberOptions options, ILogger logger) =>
        (_node, _successors, _options, _logger) = (node, successors, options, logger);

    /// <summary>What an operator's request gets if the guard leaves no other way to learn it.</summary>
    public static ReadOnlySpan<byte> Reason =>
        "netcd: this member's disk is full, so it serves no client; free some space, or use another member"u8;

    /// <summary>Whether clients are disconnected now.</summary>
    public bool IsActive => _isActive;

    /// <summary>Canceled when the guard next becomes active. Register on it before reading <see cref="IsActive"/>.</summary>
    public CancellationToken NextStart => _nextStart.Token;

    private bool HasWaited => _ticksFull > _options.ElectionTicks;

    /// <summary>Call it after Raft has stepped the message.</summary>
    internal void Observe(Message message)
    {
        if (message.Type != MessageType.Heartbeat || message.From != _node.Leader || message.Term != _node.Term)
        {
            return;
        }

        _ticksSinceHeartbeat = 0;
        if (!message.Reject || message.Term != _heardTerm) // A new leader does not know yet which followers can write.
        {
            _heardTerm = message.Term;
            _ticksFull = 0;
        }
        else if (HasWaited && !_isActive)
        {
            Start();
        }
    }

    internal void Tick(DiskProblem problem)
    {
        _node.CannotWrite = problem >= DiskProblem.Stalled;
        _ticksFull = problem == DiskProblem.Full ? _ticksFull + 1 : 0;
        _ticksSinceHeartbeat++;
        if (_ticksFull == 1)
        {
            _lastIndexWhenFull = _node.Last.Index;
        }

        if (_isActive && HasWaited && _ticksSinceHeartbeat <= _options.ElectionTicks)
        {
            _options.Guards.Report(Guard.FullDisk);
        }
        else if (_isActive)
        {
            _isActive = false;
            MemberLog.ServesClientsAgain(_logger);
        }

        if (HasWaited && _node.CanFollowersCommit && !_node.IsTransferringLeadership && _node.SyncedByFollowers >= _lastIndexWhenFull)
        {
            HandOver();
        }
    }

    private void Start()
    {
        MemberLog.DisconnectsClients(_logger, _node.Leader);
        var started = _nextStart;
        _isActive = true;
        _nextStart = new CancellationTokenSource();
        started.Cancel();
    }

    private void HandOver()
    {
        // Each follower is tried once in a term, so that proposals do not wait for one transfer after another.
        if (_successors.HandOver(follower => !follower.CannotWrite && follower.Match >= _lastIndexWhenFull
            && !_successors.WasTried(follower.Id)) is { } successor)
        {
            MemberLog.FullDiskHandover(_logger, successor);
        }
    }
}
