using Netcd.Raft.Membership;

namespace Netcd.Raft.Progress;

/// <summary>Tracks the leader's progress for all other members, sorted by ID, and computes what a quorum of voters has reached.</summary>
internal sealed class ProgressTracker(MemberId self, int inflightMax)
{
    private readonly SortedList<MemberId, FollowerProgress> _followers = [];
    private int _quorum;
    private bool _isSelfVoter;

    public IList<FollowerProgress> All => _followers.Values;

    public FollowerProgress? Find(MemberId member) => _followers.GetValueOrDefault(member);

    /// <summary>Adds and removes members to match <paramref name="configuration"/>.</summary>
    /// <param name="configuration">The current configuration.</param>
    /// <param name="next">The initial next index of a new member.</param>
    /// <param name="isActive">Whether a new member counts as recently active. One that was just added has had no time to respond.</param>
    public void Reconfigure(Configuration configuration, ulong next, bool isActive)
    {
        for (var i = _followers.Count - 1; i >= 0; i--)
        {
            if (!configuration.Contains(_followers.GetKeyAtIndex(i)))
            {
                _followers.RemoveAt(i);
            }
        }

        foreach (var member in configuration.Voters.Union(configuration.Learners).Remove(self))
        {
            if (!_followers.TryGetValue(member, out var progress))
            {
                progress = new FollowerProgress(member, next, inflightMax) { IsRecentlyActive = isActive };
                progress.MarkDue(AppendDue.EvenIfEmpty);
                _followers.Add(member, progress);
            }

            progress.IsLearner = !configuration.IsVoter(member);
        }

        (_quorum, _isSelfVoter) = (configuration.Quorum, configuration.IsVoter(self));
    }

    public void MarkAllDue(AppendDue due)
    {
        foreach (var follower in All)
        {
            follower.MarkDue(due);
        }
    }

    /// <summary>Returns the highest value that a majority of the voters has reached, or 0 if there is none.</summary>
    public ulong ReachedByQuorum(Func<FollowerProgress, ulong> selector, ulong own)
    {
        const int VotersOnStackMax = 16;
        Span<ulong> values = All.Count < VotersOnStackMax ? stackalloc ulong[VotersOnStackMax] : new ulong[All.Count + 1];
        var count = 0;
        if (_isSelfVoter)
        {
            values[count++] = own;
        }

        foreach (var follower in All)
        {
            if (!follower.IsLearner)
            {
                values[count++] = selector(follower);
            }
        }

        if (count < _quorum)
        {
            return 0;
        }

        var reached = values[..count];
        reached.Sort();
        return reached[count - _quorum];
    }

    public void Tick()
    {
        foreach (var follower in All)
        {
            follower.Tick();
        }
    }

    /// <summary>Returns whether a majority of the voters was active since the last call, and resets the activity flags.</summary>
    public bool CheckQuorumActive()
    {
        var active = _isSelfVoter ? 1 : 0;
        foreach (var follower in All)
        {
            active += follower is { IsRecentlyActive: true, IsLearner: false } ? 1 : 0;
            follower.IsRecentlyActive = false;
        }

        return active >= _quorum;
    }
}
