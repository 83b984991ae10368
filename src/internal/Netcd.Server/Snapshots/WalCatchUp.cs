using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Compatibility.OldData;
using Netcd.Server.Logging;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Server.Storage;
using Netcd.Transport;

namespace Netcd.Server.Snapshots;

/// <summary>Keeps and reads the WAL for followers that lack entries which have left memory (decision 76). Driver thread only.</summary>
internal sealed class WalCatchUp(
    RaftNode node,
    DataDirectory directory,
    SnapshotTransfers transfers,
    IPeerTransport peers,
    BackgroundPacer pacer,
    DriverInbox inbox,
    MemberOptions options,
    TimeProvider time,
    ILogger logger)
{
    /// <summary>A snapshot of a smaller store takes less than a second.</summary>
    private const long StoreBytesMin = 32 * MemoryBudget.MiB;

    /// <summary>A read after so many election timeouts without one begins a new catch-up, which is logged.</summary>
    private const int PauseTimeoutsMin = 10;

    private readonly Dictionary<MemberId, long> _lastReadTicks = [];
    private readonly Dictionary<MemberId, ulong> _positions = []; // How far each peer is believed to have the log.
    private readonly Dictionary<MemberId, CatchUpBudget> _budgets = [];
    private readonly Queue<LogRead> _delayed = []; // Raft asks for one at a time for each follower.
    private readonly BackgroundJob _purging = new("purging the WAL", JobFailure.StopsMember, time, logger);
    private readonly ulong _startIndex = node.Last.Index;
    private ulong _commitAtTick;
    private long _ticks;

    /// <param name="storeBytes">About the size of a snapshot.</param>
    public void Tick(long storeBytes)
    {
        _ticks++;
        BeginDelayed();
        var hasPeers = node.Configuration.Voters.Count + node.Configuration.Learners.Count > 1;

        // A follower writes an entry twice, to its WAL and to db, and a snapshot once.
        var bytesMax = hasPeers ? options.CatchUpBytesMax ?? (storeBytes < StoreBytesMin ? 0 : storeBytes / 2) : 0;
        node.LimitCatchUp(bytesMax);
        directory.KeepWalAfter(bytesMax == 0 || !options.MayExceedWalsMax ? ulong.MaxValue : FindOldestNeeded());

        // Not only after the next snapshot: on a full disk, there is none.
        if (directory.HasSpareWal && _ticks % options.ElectionTicks == 0 && _purging.CanStart())
        {
            _purging.Start(() => options.Threads.Run(directory.PurgeWal));
        }
    }

    /// <summary>Starts the reads of a Ready, each on another thread.</summary>
    public void Read(IReadOnlyList<LogRead> reads)
    {
        for (var i = 0; i < reads.Count; i++)
        {
            Begin(reads[i]);
        }
    }

    /// <summary>Returns the index after which a peer may need the WAL. One that is too far behind needs a snapshot anyway.</summary>
    private ulong FindOldestNeeded()
    {
        var matches = node.Progress().ToDictionary(static follower => follower.Id, static follower => follower.Match);
        var oldest = transfers.OldestInFlightIndex is { } inFlight && inFlight >= node.CatchUpFloor ? inFlight : ulong.MaxValue;
        foreach (var peer in node.Configuration.Voters.Union(node.Configuration.Learners).Remove(node.Id))
        {
            // A follower may lead next. It does not know how far the others are, but it sees who is absent.
            var seen = matches.TryGetValue(peer, out var match) ? match
                : peers.ActiveSince(peer) is null ? 0
                : Math.Max(node.Compacted.Index, node.CatchUpFloor);
            var position = Math.Max(_positions.GetValueOrDefault(peer), seen);
            _positions[peer] = position;
            if (position >= node.CatchUpFloor)
            {
                oldest = Math.Min(oldest, position);
            }
            else if (position == 0 && node.CatchUpFloor <= _startIndex) // It left at some point before this member started.
            {
                oldest = node.CatchUpFloor;
            }
        }

        return oldest;
    }

    private void BeginDelayed()
    {
        foreach (var budget in _budgets.Values)
        {
            budget.Tick(committedEntries: node.CommitIndex - _commitAtTick);
        }

        _commitAtTick = node.CommitIndex;
        for (var left = _delayed.Count; left > 0; left--)
        {
            Begin(_delayed.Dequeue());
        }
    }

    private void Begin(LogRead read)
    {
        if (!_budgets.TryGetValue(read.To, out var budget))
        {
            _budgets[read.To] = budget = new CatchUpBudget(pacer);
        }

        if (!budget.TryBeginRead())
        {
            _delayed.Enqueue(read);
            return;
        }

        if (!_lastReadTicks.TryGetValue(read.To, out var last) || _ticks - last > PauseTimeoutsMin * options.ElectionTicks)
        {
            MemberLog.CatchesUpFromWal(logger, read.To, read.First.Index);
        }

        _lastReadTicks[read.To] = _ticks;
        _ = options.Threads.Run(() =>
        {
            var entries = TryRead(read);
            inbox.Post(() =>
            {
                budget.Charge(entries);
                node.OnLogRead(read, entries);
            });
        });
    }

    private IReadOnlyList<Entry> TryRead(LogRead read)
    {
        try
        {
            return CanonicalEntries.Of(directory.ReadEntries(read), out _);
        }
#pragma warning disable CA1031 // The top of a thread. Whatever has failed, the follower must not wait for ever.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            MemberLog.WalReadFailed(logger, read.To, failure.Message);
            if (failure is FileNotFoundException && !options.MayExceedWalsMax)
            {
                MemberLog.WalsMaxCostsSnapshot(logger, options.WalsMax, read.To);
            }

            return [];
        }
    }
}
