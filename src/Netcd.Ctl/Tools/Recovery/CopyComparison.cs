namespace Netcd.Ctl.Tools.Recovery;

/// <summary>What a copy has of the entries that another one has committed.</summary>
/// <param name="Common">Both have the same entries up to this index, as far as they have entries (Raft §5.3).</param>
/// <param name="IsFork">Whether they have committed different entries. Then neither is newer.</param>
/// <param name="Missing">How many committed entries of the other one the copy may lack, in whole or in part.</param>
/// <param name="IsChecked">False if both have committed entries after <paramref name="Common"/> whose terms one no longer has.</param>
internal readonly record struct CopyComparison(ulong Common, bool IsFork, ulong Missing, bool IsChecked)
{
    public static CopyComparison Of(SurvivingCopy copy, SurvivingCopy other)
    {
        if (copy.ConflictsWith(other))
        {
            return new CopyComparison(Common: 0, IsFork: true, Missing: other.Commit, IsChecked: true);
        }

        // One leader has made all entries of a term, so two logs that have any of them are equal up to the earlier one.
        var common = (from own in copy.Runs join theirs in other.Runs on own.Term equals theirs.Term select Math.Min(own.Last, theirs.Last))
            .DefaultIfEmpty().Max();
        var isFork = CommitsLaterTerm(copy, other) || CommitsLaterTerm(other, copy);
        if (other.Digests is { } digests && copy.Digests?.FindDifference(digests, common) is { } different)
        {
            // Two leaders have had that term, since a majority has forgotten the first.
            (common, isFork) = (different - 1, isFork || different <= Math.Min(copy.Commit, other.Commit));
        }

        // An entry after the commit index may be that of a deposed leader, so it counts only if the other log confirms it.
        var reach = isFork ? common : Math.Max(copy.Commit, common);
        var committed = Math.Max(other.Commit, Math.Min(common, copy.Commit));
        bool IsMissing(ulong index) => other.HasV3Write(index)
            && (index > reach || !copy.HasV3Write(index) || (index <= other.LastV2Write && other.HasEntry(index) && !copy.HasEntry(index)));

        // The result is the same for all indexes between two of these.
        ulong[] bounds =
        [
            .. copy.Runs.Concat(other.Runs).SelectMany(static run => (ulong[])[run.First - 1, run.Last])
                .Concat([0UL, reach, committed, copy.BackendIndex, other.BackendIndex, other.LastV2Write])
                .Where(index => index <= committed).Distinct().Order(),
        ];
        var missing = bounds.Zip(bounds.Skip(1)).Where(range => IsMissing(range.Second))
            .Aggregate(0UL, static (sum, range) => sum + (range.Second - range.First));
        return new CopyComparison(common, isFork, missing, IsChecked: isFork || common >= Math.Min(copy.Commit, other.Commit));
    }

    /// <summary>Whether one has committed a term at an index at or after which the other has committed an earlier term.</summary>
    private static bool CommitsLaterTerm(SurvivingCopy one, SurvivingCopy other) => one.Runs.Any(later => later.First <= one.Commit
        && other.Runs.Any(earlier => earlier.Term < later.Term
            && Math.Max(earlier.First, later.First) <= Math.Min(earlier.Last, other.Commit)));
}
