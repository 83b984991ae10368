using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Mvcc.Values;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Logging;
using Netcd.Server.State;
using Netcd.Server.Storage;
using Netcd.Transport;

namespace Netcd.Server.Snapshots;

/// <summary>Sends snapshots of the applied state to followers that are far behind. Driver thread only.</summary>
internal sealed class SnapshotTransfers(
    RaftNode node, AppliedState state, DataDirectory directory, IPeerTransport peers, BackgroundPacer pacer, int electionTicks,
    TimeProvider time, ILogger logger)
{
    /// <summary>How long the log is kept for a follower to catch up after it has received its snapshot.</summary>
    private static readonly TimeSpan CatchUpTime = TimeSpan.FromSeconds(30);

    /// <summary>A compaction waits for a transfer, unless that has stalled or the disk has lacked free space for this long.</summary>
    private static readonly TimeSpan StallTimeMax = TimeSpan.FromMinutes(1);

    private readonly List<Transfer> _transfers = [];
    private readonly List<Pause> _pauses = [];
    private long _ticks;

    /// <summary>
    /// The lowest index of the snapshots in flight, or null if there are none. The log after it must be kept, or the follower would
    /// immediately need another snapshot.
    /// </summary>
    public ulong? OldestInFlightIndex
    {
        get
        {
            _transfers.RemoveAll(transfer => transfer.EndedAt is { } endedAt && time.GetElapsedTime(endedAt) > CatchUpTime);
            return _transfers.Count == 0 ? null : _transfers.Min(transfer => transfer.Index);
        }
    }

    /// <summary>Records that the snapshot transfer to <paramref name="member"/> has succeeded or failed.</summary>
    /// <remarks>Raft hears of a failure only after an election timeout, since it would send the next snapshot at once.</remarks>
    public void Finish(MemberId member, bool isReceived)
    {
        if (!isReceived && !IsSendingTo(member) && !_pauses.Exists(pause => pause.To == member))
        {
            node.ReportSnapshot(member, isReceived); // It was withheld, as from a peer that is not probed yet, and has cost nothing.
            return;
        }

        _pauses.Add(new Pause(member, _ticks + electionTicks, IsFailure: !isReceived));
        if (isReceived)
        {
            node.ReportSnapshot(member, isReceived);
        }

        foreach (var transfer in _transfers.Where(transfer => transfer.To == member && transfer.IsRunning))
        {
            transfer.Values.Dispose();
            transfer.Values = default;
            transfer.EndedAt = time.GetTimestamp();
        }
    }

    public void Tick()
    {
        foreach (var transfer in _transfers)
        {
            var isStalled = time.GetElapsedTime(transfer.ProgressedAt) >= StallTimeMax;
            transfer.Values = isStalled ? transfer.Values.Loosen() : transfer.Values.Tighten();
            SetHurry(transfer);
        }

        for (_ticks++; _pauses is [var pause, ..] && pause.UntilTick <= _ticks; _pauses.RemoveAt(0))
        {
            if (pause.IsFailure && !IsSendingTo(pause.To))
            {
                node.ReportSnapshot(pause.To, isReceived: false);
            }
        }
    }

    /// <summary>Sends the applied state to a member that repairs itself, if it is new enough. Any member may, not only a leader.</summary>
    public void Offer(Message request)
    {
        var to = request.From;
        if (node.AppliedIndex >= request.Previous.Index && node.Configuration.Contains(to) && to != node.Id
            && !IsSendingTo(to) && !_pauses.Exists(pause => pause.To == to))
        {
            Begin(new Message { Type = MessageType.Snapshot, From = node.Id, To = to, Term = node.Term, IsForRepair = true });
        }
    }

    /// <summary>Sends the applied state together with Raft's snapshot message.</summary>
    public void Begin(Message message)
    {
        var index = node.AppliedIndex;
        var metadata = new SnapshotMetadata
        {
            Id = new EntryId(node.TermAt(index), index),
            Voters = [.. node.Configuration.Voters],
            Learners = [.. node.Configuration.Learners],
        };
        var cluster = state.Cluster.ToBackend(metadata.Id.Term);
        var frozen = state.Freeze();
        var transfer = new Transfer(message.To, index) { Values = state.V3Store.PinValues(), ProgressedAt = time.GetTimestamp() };
        _transfers.Add(transfer);
        MemberLog.SendsSnapshot(logger, index, message.To);
        SetHurry(transfer);
        peers.SendSnapshot(message with { Snapshot = metadata, History = node.History }, new SnapshotContent(
            frozen,
            output => pacer.Transfer(
                frozen.Buckets, isUrgent: () => !directory.HasSpareRoom, () => transfer.Hurries,
                buckets => SnapshotBackend.Write(index, cluster, buckets, output)),
            () => OnProgress(transfer)));
    }

    public bool IsSendingTo(MemberId member) => _transfers.Exists(transfer => transfer.To == member && transfer.IsRunning);

    /// <summary>A transfer hurries while the loss of one more voter would cost the quorum.</summary>
    private void SetHurry(Transfer transfer)
    {
        var hurries = transfer.IsRunning && node.Configuration.Quorum
            >= node.Configuration.Voters.Count(voter => voter == node.Id || (peers.ActiveSince(voter) is not null && !IsSendingTo(voter)));
        if (hurries && !transfer.Hurries)
        {
            MemberLog.SnapshotHurries(logger, transfer.To);
        }

        transfer.Hurries = hurries;
    }

    /// <summary>Runs on the sender's thread.</summary>
    private void OnProgress(Transfer transfer)
    {
        if (directory.HasSpareRoom)
        {
            transfer.ProgressedAt = time.GetTimestamp();
        }
    }

    private sealed record Pause(MemberId To, long UntilTick, bool IsFailure);

    private sealed class Transfer(MemberId to, ulong index)
    {
        public MemberId To => to;

        /// <summary>The snapshot's index.</summary>
        public ulong Index => index;

        /// <summary>The log after the snapshot is kept for a while from this timestamp.</summary>
        public long? EndedAt { get; set; }

        public bool IsRunning => EndedAt is null;

        /// <summary>Keeps the snapshot's values readable until it is sent.</summary>
        public ValuePin Values { get; set; }

        /// <summary>Any thread.</summary>
        public bool Hurries
        {
            get => Volatile.Read(ref field);
            set => Volatile.Write(ref field, value);
        }

        /// <summary>A timestamp. Any thread.</summary>
        public long ProgressedAt
        {
            get => Volatile.Read(ref field);
            set => Volatile.Write(ref field, value);
        }
    }
}
