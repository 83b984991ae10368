using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Snapshots;
using Netcd.Server.Storage;
using Netcd.Store.V2;

namespace Netcd.Server.Driver;

/// <summary>Bounds what waits for the disk, in bytes and in time. The driver updates it, and any thread may read it.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Its token source has no timer, and callers may hold its token after a stop.")]
internal sealed class DiskWatchdog(RaftNode node, WalQueue wal, V2Store v2Store, MemberOptions options, ILogger logger)
{
    /// <summary>By then, every request that depends on the disk has timed out.</summary>
    private readonly long _ticksMax = (long)(options.RequestTimeout / options.HeartbeatInterval);

    private volatile CancellationTokenSource _fallingBehind = new();
    private volatile bool _isFull;
    private volatile bool _isOverdue;
    private long _waitedTicks;
    private long _commitTicks;
    private bool _hasLoggedStall;

    /// <summary>Whether the last write failed for lack of space.</summary>
    public bool IsFull
    {
        get => _isFull;
        set => _isFull = value;
    }

    /// <summary>Whether a write or a sync of the WAL, or a commit to <c>db</c>, has held the member up for a request timeout.</summary>
    public bool IsStalled => _isOverdue && !_isFull;

    /// <summary>Whether something has waited for a request timeout, for whatever reason.</summary>
    public bool IsOverdue => _isOverdue;

    /// <summary>Whether so much is unsynced that the member takes no more entries.</summary>
    public bool IsAtByteLimit => wal.Bytes >= options.Memory.UnsavedBytesMax;

    /// <summary>For how long the oldest unsynced write has waited, in whole ticks.</summary>
    public TimeSpan Waited => Volatile.Read(ref _waitedTicks) * options.HeartbeatInterval;

    /// <summary>For how long a commit to <c>db</c> has been running, in whole ticks.</summary>
    public TimeSpan CommitWaited => Volatile.Read(ref _commitTicks) * options.HeartbeatInterval;

    /// <summary>Why this member's clients cannot write now, or null.</summary>
    public ProposalResult.Failed? Refusal => _isFull ? ProposalResult.NoSpace : _isOverdue ? ProposalResult.DiskStalled : null;

    /// <summary>Canceled while the member takes no entries and the others may go on, so that its watches would miss events.</summary>
    public CancellationToken FallingBehind => _fallingBehind.Token;

    /// <param name="backend">Null if the member keeps no v3 data.</param>
    public void Tick(BackendCommitter? backend)
    {
        Volatile.Write(ref _waitedTicks, wal.Tick());
        _isOverdue = _waitedTicks >= _ticksMax || backend?.TicksAtLimit >= _ticksMax;
        if (IsStalled != _hasLoggedStall)
        {
            LogChange();
        }

        if (IsAtByteLimit || backend?.TicksAtLimit > 0)
        {
            options.Guards.Report(Guard.DiskBacklog);
        }

        var commitTicks = backend?.TicksRunning ?? 0;
        if (Interlocked.Exchange(ref _commitTicks, commitTicks) < _ticksMax && commitTicks >= _ticksMax && !_isOverdue)
        {
            MemberLog.CommitTakesLong(logger, options.DataDirectory, (long)CommitWaited.TotalSeconds);
        }

        if ((_isOverdue || backend is { Failure: not null, IsFarBehind: true }) && !node.Configuration.IsSoleVoter(node.Id))
        {
            EndWatches();
        }
        else if (_fallingBehind.IsCancellationRequested)
        {
            _fallingBehind = new CancellationTokenSource();
        }
    }

    private void LogChange()
    {
        _hasLoggedStall = IsStalled;
        if (IsStalled && _waitedTicks >= _ticksMax)
        {
            MemberLog.DiskStalled(logger, "the WAL", options.WalDirectory ?? options.DataDirectory, (long)Waited.TotalSeconds);
        }
        else if (IsStalled)
        {
            MemberLog.DiskStalled(logger, "db", options.DataDirectory, (long)options.RequestTimeout.TotalSeconds);
        }
        else if (!_isFull)
        {
            MemberLog.DiskResponds(logger);
        }
    }

    private void EndWatches()
    {
        v2Store.CloseWatches();
        _fallingBehind.Cancel();
    }
}
