using System.Collections.Immutable;
using Netcd.Wire;

namespace Netcd.Raft.Membership;

/// <summary>The Raft membership: voters and learners. Immutable.</summary>
public sealed record Configuration
{
    public static readonly Configuration Empty = new();

    /// <summary>The members that vote and count toward a commit, in ascending order.</summary>
    public ImmutableSortedSet<MemberId> Voters { get; init; } = [];

    /// <summary>The members that only receive the log, in ascending order.</summary>
    public ImmutableSortedSet<MemberId> Learners { get; init; } = [];

    /// <summary>The number of voters that form a majority (Raft §5.2).</summary>
    public int Quorum => Majority.Of(Voters.Count);

    public bool IsVoter(MemberId member) => Voters.Contains(member);

    public bool Contains(MemberId member) => IsVoter(member) || Learners.Contains(member);

    /// <summary>Whether <paramref name="member"/> is the only voter, so it elects itself and commits alone.</summary>
    public bool IsSoleVoter(MemberId member) => Voters.Count == 1 && IsVoter(member);

    /// <summary>Returns the configuration after <paramref name="change"/>. Idempotent.</summary>
    public Configuration With(ConfChange change) => change.Type switch
    {
        ConfChangeType.AddMember => this with
        {
            Voters = Voters.Add(change.Member),
            Learners = Learners.Remove(change.Member),
        },
        ConfChangeType.AddLearner when IsVoter(change.Member) => this,
        ConfChangeType.AddLearner => this with { Learners = Learners.Add(change.Member) },
        ConfChangeType.RemoveMember => this with
        {
            Voters = Voters.Remove(change.Member),
            Learners = Learners.Remove(change.Member),
        },
        ConfChangeType.UpdateMember => this,
        _ => throw new InvariantViolatedException($"configuration change of type {change.Type}"),
    };
}
