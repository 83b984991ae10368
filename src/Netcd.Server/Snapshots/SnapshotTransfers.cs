using Microsoft.Extensions.Logging;
using Netcd.Disk.Backend;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Membership;
using Netcd.Server.State;
using Netcd.Transport;

namespace Netcd.Server.Snapshots;

/// <summary>Sends followers that are far behind the state that is applied here. Driver thread only.</summary>
internal sealed class SnapshotTransfers(RaftNode node, AppliedState state, IPeerTransport peers, TimeProvider time, ILogger logger)
{
    /// <summary>How long a follower that has its snapshot may take to ask for what follows.</summary>
    private static readonly TimeSpan CatchUpTime = TimeSpan.FromSeconds(30);

    private readonly List<Transfer> _transfers = [];

    /// <summary>
    /// The first snapshot under way, after which the log must be kept, or its follower would need another one at once;
    /// null when there is none.
    /// </summary>
    public ulong? FirstUnderWay
    {
        get
        {
            var now = time.GetUtcNow();
            _transfers.RemoveAll(transfer => transfer.KeptUntil < now);
            return _transfers.Count == 0 ? null : _transfers.Min(transfer => transfer.Index);
        }
    }

    /// <summary>Tells that a snapshot for <paramref name="member"/> has arrived or was lost.</summary>
    public void Finish(MemberId member)
    {
        for (var i = 0; i < _transfers.Count; i++)
        {
            if (_transfers[i].To == member && _transfers[i].KeptUntil == DateTimeOffset.MaxValue)
            {
                _transfers[i] = _transfers[i] with { KeptUntil = time.GetUtcNow() + CatchUpTime };
            }
        }
    }

    /// <summary>Sends the state with the message that announces it.</summary>
    public void Begin(Message message)
    {
        var index = node.AppliedIndex;
        var metadata = new SnapshotMetadata
        {
            Id = new EntryId(node.TermAt(index), index),
            Voters = [.. node.Configuration.Voters],
            Learners = [.. node.Configuration.Learners],
        };
        var cluster = ClusterViewReader.Read(state.Keys).ToBackend();
        var frozen = state.Freeze();
        _transfers.Add(new Transfer(message.To, index, DateTimeOffset.MaxValue));
        Log.SendsSnapshot(logger, index, message.To);
        peers.SendSnapshot(message with { Snapshot = metadata }, new SnapshotContent(
            frozen, output => SnapshotBackend.Write(index, cluster, frozen.Buckets, output)));
    }

    /// <param name="To">The follower.</param>
    /// <param name="Index">The index of the snapshot.</param>
    /// <param name="KeptUntil">When the log after it may be compacted at the latest.</param>
    private sealed record Transfer(MemberId To, ulong Index, DateTimeOffset KeptUntil);
}
