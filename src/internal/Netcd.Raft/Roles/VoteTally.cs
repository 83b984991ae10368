using Netcd.Raft.Membership;

namespace Netcd.Raft.Roles;

/// <summary>The current result of an election.</summary>
internal enum VoteResult
{
    Pending,
    Won,
    Lost,
}

/// <summary>The votes of one election or pre-vote in which this member is the candidate.</summary>
internal sealed class VoteTally
{
    private readonly Dictionary<MemberId, bool> _votes = [];

    /// <summary>Records a vote. Only a voter's first response counts.</summary>
    public void Record(MemberId voter, bool granted) => _votes.TryAdd(voter, granted);

    /// <summary>
    /// Counts only voters of the current configuration. A majority of rejections loses the election. In the 3.4 dialect, so do enough
    /// rejections to make a majority impossible, such as two of four.
    /// </summary>
    public VoteResult GetResult(Configuration configuration, Dialect dialect)
    {
        var quorum = configuration.Quorum;
        var rejectionsToLose = dialect == Dialect.Etcd34 ? configuration.Voters.Count - quorum + 1 : quorum;
        var granted = 0;
        var rejected = 0;
        foreach (var voter in configuration.Voters)
        {
            if (_votes.TryGetValue(voter, out var isGranted))
            {
                granted += isGranted ? 1 : 0;
                rejected += isGranted ? 0 : 1;
            }
        }

        return granted >= quorum ? Roles.VoteResult.Won
            : rejected >= rejectionsToLose ? Roles.VoteResult.Lost
            : Roles.VoteResult.Pending;
    }
}
