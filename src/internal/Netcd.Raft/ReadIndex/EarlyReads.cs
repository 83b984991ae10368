using Netcd.Raft.Progress;
using Netcd.Raft.Roles;

namespace Netcd.Raft.ReadIndex;

/// <summary>Finds the reads that may precede the long entry which the leader is applying (decision 84).</summary>
/// <remarks>
/// A committed entry takes effect when the first member shows it. So a read precedes it if every member, asked after the read began, has
/// yet to show it. A majority would not do.
/// </remarks>
internal sealed class EarlyReads(RaftNodeState member, ProgressTracker followers)
{
    /// <summary>While a member does not confirm, the oldest reads are dropped first. They still get the usual index.</summary>
    private const int ReadsMax = 256;

    private readonly Queue<IndexRequest> _reads = [];
    private ulong _configuredAt = member.Log.LastIndex; // A former member may have the entries up to here.

    /// <summary>The entry that the next heartbeats ask about; 0 for none.</summary>
    public ulong AskedIndex => _reads.TryPeek(out var read) && read.Index + 1 == member.HiddenIndex ? member.HiddenIndex : 0;

    public void OnReconfigured() => _configuredAt = member.Log.LastIndex;

    /// <summary>Returns true if the read is taken, and needs its round of heartbeats.</summary>
    public bool TryAdd(IndexRequest read)
    {
        if (member.HiddenIndex <= _configuredAt)
        {
            return false;
        }

        while (_reads.Count >= ReadsMax || (_reads.Count > 0 && AskedIndex == 0))
        {
            _reads.Dequeue();
        }

        _reads.Enqueue(read with { Index = member.HiddenIndex - 1 });
        return true;
    }

    /// <summary>Records that a follower had not shown an entry when it got the heartbeat of a round.</summary>
    public void RecordAck(FollowerProgress follower, ulong round, ulong index)
    {
        if (index != 0 && index == AskedIndex)
        {
            follower.EarlyRound = Math.Max(follower.EarlyRound, round);
        }
    }

    /// <summary>Returns the next read that all members have confirmed, or null.</summary>
    public IndexRequest? TakeConfirmed() =>
        AskedIndex != 0 && followers.All.All(follower => follower.EarlyRound >= _reads.Peek().Round) ? _reads.Dequeue() : null;
}
