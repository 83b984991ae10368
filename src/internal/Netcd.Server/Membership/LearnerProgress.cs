using System.Collections.Immutable;
using Netcd.Raft;
using Netcd.Raft.Roles;

namespace Netcd.Server.Membership;

/// <summary>Tracks on the leader which learners have caught up.</summary>
/// <remarks>
/// Catch-up is measured in rounds (thesis §4.2.1). A learner has caught up when it receives, within one election timeout, all that the
/// log held at the start of a round.
/// </remarks>
internal sealed class LearnerProgress(int electionTicks)
{
    private readonly Dictionary<MemberId, (ulong Target, int Ticks)> _rounds = [];
    private volatile ImmutableHashSet<MemberId> _caughtUp = [];

    /// <summary>Whether the learner's last round was in time. Thread-safe.</summary>
    public bool HasCaughtUp(MemberId learner) => _caughtUp.Contains(learner);

    /// <summary>Call it on each tick, on the driver thread.</summary>
    public void Observe(RaftNode node)
    {
        if (node.Role != RaftRole.Leader || node.Configuration.Learners.IsEmpty)
        {
            _rounds.Clear();
            _caughtUp = [];
            return;
        }

        foreach (var learner in node.Progress().Where(static progress => progress.IsLearner))
        {
            var (target, ticks) = _rounds.GetValueOrDefault(learner.Id, (node.Last.Index, 0));
            var isDone = learner.Match >= target;
            _rounds[learner.Id] = isDone ? (node.Last.Index, 0) : (target, Math.Min(ticks + 1, electionTicks));
            _caughtUp = ticks >= electionTicks ? _caughtUp.Remove(learner.Id) : isDone ? _caughtUp.Add(learner.Id) : _caughtUp;
        }
    }
}
