using Netcd.Raft;

namespace Netcd.Server.Cluster;

/// <summary>A disagreement between members about their v3 keys. Immutable.</summary>
/// <param name="Blamed">The members outside the majority, or only <see cref="MemberId.None"/> if there is no majority.</param>
/// <param name="Description">What each member has, for the operator.</param>
internal sealed record HashDispute(IReadOnlyList<MemberId> Blamed, string Description)
{
    /// <summary>Returns null if all claims are equal.</summary>
    /// <param name="claims">What the members that could be compared have, such as "hash 17".</param>
    /// <param name="memberCount">The size of the cluster. A majority is more than half of it.</param>
    public static HashDispute? Find(IEnumerable<(MemberId Member, string Claim)> claims, int memberCount)
    {
        var groups = claims.GroupBy(static claim => claim.Claim, static claim => claim.Member).ToArray();
        if (groups.Length <= 1)
        {
            return null;
        }

        var majority = groups.FirstOrDefault(group => group.Count() >= Majority.Of(memberCount));
        return new HashDispute(
            majority is null ? [MemberId.None] : [.. groups.Where(group => group != majority).SelectMany(static group => group)],
            string.Join("; ", groups.Select(static group => $"{group.Key} at {string.Join(", ", group)}")));
    }
}
