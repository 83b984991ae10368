using Netcd.Raft;
using Netcd.Raft.Roles;

namespace Netcd.Server.Driver;

/// <summary>Nagle's algorithm for a leader: a few proposals wait for the running commit, and share the next (decision 1).</summary>
/// <remarks>
/// They would wait for the running sync anyway. So it is on only while commits follow soon after the leader's own sync. Driver only.
/// </remarks>
internal sealed class ProposalDelay(RaftNode node, TimeProvider time)
{
    /// <summary>So many commits in a row turn the delay on or off at the latest.</summary>
    private const int ScoreMax = 8;

    /// <summary>The longest that the delay may leave the disk idle in each commit.</summary>
    private static readonly TimeSpan IdleTimeMax = TimeSpan.FromMilliseconds(1);

    private Sample? _sample; // One commit at a time is timed.
    private int _score = -ScoreMax;

    /// <summary>Whether a small batch of proposals should wait.</summary>
    public bool IsActive => _score > 0 && IsCommitting;

    /// <summary>Gets the duration of each commit that was timed.</summary>
    public Action<TimeSpan>? OnCommitted { get; init; }

    private bool IsCommitting => node.Role == RaftRole.Leader && node.Last.Index > node.CommitIndex;

    /// <summary>Call it after the disk's progress and the messages, before proposing.</summary>
    public void OnProgress()
    {
        if (_sample is not { } sample)
        {
            return;
        }

        if (sample.SyncedAt is null && node.StableIndex >= sample.Index)
        {
            _sample = sample = sample with { SyncedAt = time.GetTimestamp() };
        }

        if (!IsCommitting || node.CommitIndex >= sample.Index)
        {
            _score = Math.Clamp(_score + (IsDiskBound(sample) ? 1 : -1), -ScoreMax, ScoreMax);
            _sample = null;
            OnCommitted?.Invoke(time.GetElapsedTime(sample.ProposedAt));
        }
    }

    /// <summary>Call it after proposing.</summary>
    public void OnProposed()
    {
        if (_sample is null && IsCommitting)
        {
            _sample = new Sample(node.Last.Index, time.GetTimestamp(), SyncedAt: null);
        }
    }

    private bool IsDiskBound(Sample sample) => sample.SyncedAt is { } syncedAt
        && time.GetElapsedTime(syncedAt) is var idle && idle < IdleTimeMax && idle < time.GetElapsedTime(sample.ProposedAt, syncedAt);

    private readonly record struct Sample(ulong Index, long ProposedAt, long? SyncedAt);
}
