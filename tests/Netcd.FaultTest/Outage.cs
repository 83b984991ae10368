namespace Netcd.FaultTest;

/// <summary>A call, or a change that a client should see.</summary>
/// <param name="Due">When the call began, or the change was acknowledged.</param>
/// <param name="Done">When the call succeeded, or the client saw the change. Null if it did not.</param>
internal sealed record Observation(DateTime Due, DateTime? Done)
{
    public bool IsBad => Done is null || Done - Due > TimeSpan.FromSeconds(1);
}

/// <summary>Measures for how long a client did not work.</summary>
internal static class Outage
{
    /// <summary>A client that fails only every third call must not pass for one that works.</summary>
    private static readonly TimeSpan CleanTimeMin = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Returns the time from the first bad observation, or from the healthy leader if that came later, to the first success since the last
    /// bad one. Null if observations were bad until the end.
    /// </summary>
    public static TimeSpan? Of(IEnumerable<Observation> all, DateTime faultAt, DateTime leaderAt, DateTime endAt)
    {
        var observations = all.Where(one => one.Due >= faultAt && one.Due <= endAt).OrderBy(static one => one.Due).ToList();
        var bad = observations.FindAll(static one => one.IsBad);
        if (bad.Count == 0)
        {
            return observations.Count > 0 ? TimeSpan.Zero : null;
        }

        var worksAt = observations.Where(one => one.Due >= bad[^1].Due).Min(static one => one.Done);
        var outage = worksAt - (bad[0].Due > leaderAt ? bad[0].Due : leaderAt);
        return bad[^1].Due > endAt - CleanTimeMin ? null : outage < TimeSpan.Zero ? TimeSpan.Zero : outage;
    }
}
