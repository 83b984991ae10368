using System.Globalization;
using Netcd.Client.V3;
using Netcd.Ctl.Output;
using Netcd.Ctl.Output.Progress;
using Netcd.Ctl.Tools.Diagnosis;
using Netcd.GoText;
using Netcd.Server.Compatibility.Checking;

namespace Netcd.Ctl.Tools.Trial;

/// <summary>An etcd member, and how the learner's v3 keys have compared with its own.</summary>
internal sealed record ComparedMember(TrialMember Member, PeerComparison Comparison)
{
    /// <summary>The keys that differ now; null if the hashes are equal, or the keys could not be read.</summary>
    public KeyDifferences? Keys { get; private init; }

    private string? ReadFailure { get; init; }

    public static string Format(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>Reads the keys of both members, but only if their hashes differ.</summary>
    public static async Task<ComparedMember> ReadAsync(
        TrialCluster cluster, MemberProbeResult learner, TrialMember etcd, ProgressLine progress)
    {
        var compared = new ComparedMember(etcd, PeerComparison.Parse(learner.Metrics.All, etcd.Id));
        if (compared.Comparison.Last is not { Differs: true } || etcd.Probe is null)
        {
            return compared;
        }

        try
        {
            using var ours = cluster.Connect(learner);
            using var theirs = cluster.Connect(etcd.Probe);
            return compared with { Keys = await KeyDifferences.FindAsync(ours, theirs, progress) };
        }
        catch (NetcdV3Exception problem)
        {
            return compared with { ReadFailure = problem.Message };
        }
    }

    /// <param name="now">The time at the learner.</param>
    /// <param name="ageMax">The age beyond which a comparison is overdue.</param>
    public IEnumerable<CheckFinding> Describe(DateTimeOffset now, TimeSpan ageMax)
    {
        var name = Member.Name;
        if (Comparison.Last is not { } last)
        {
            yield return CheckFinding.Unknown(
                $"{name}: not compared since the learner started (a large database takes a second per MiB). "
                + "With compare-computed-hashes: false, it takes etcd 3.5.10 or later, and two compactions of writes from the trial");
        }
        else if (Comparison.EqualSince is { } first)
        {
            var isOverdue = now - last.Time > ageMax;
            yield return new(
                isOverdue ? CheckLevel.Unknown : CheckLevel.Ok,
                $"{name}: equal for {Format(last.Time - first.Time)}, from revision {first.Revision} to {last.Revision}; "
                + $"last compared {Format(now - last.Time)} ago{(isOverdue ? ", which is overdue" : "")}");
        }
        else if (!last.Differs)
        {
            yield return CheckFinding.Unknown($"{name}: equal at revision {last.Revision}, but the learner does not report since when");
        }
        else
        {
            yield return CheckFinding.Stop($"{name}: different at revision {last.Revision}; last compared {Format(now - last.Time)} ago");
        }

        foreach (var found in Comparison.Differences)
        {
            yield return CheckFinding.Stop($"{name}: a difference was found at {Format(found.Time)}, at revision {found.Revision}");
        }

        foreach (var line in DescribeKeys())
        {
            yield return CheckFinding.Stop($"{name}: {line}");
        }
    }

    private static string Format(TimeSpan time) =>
        GoDuration.Format(Math.Max(0, (long)time.TotalSeconds) * TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick);

    private IEnumerable<string> DescribeKeys() => Keys switch
    {
        null => ReadFailure is null ? [] : [$"the keys could not be read: {ReadFailure}"],
        { Count: 0 } => [$"all keys are equal at revision {Keys.Revision}, so the difference is in other revisions"],
        _ =>
        [
            $"{Pluralizer.Of(Keys.Count, "key differs", "keys differ")} at revision {Keys.Revision}"
                + (Keys.Count > Keys.First.Count ? $"; these are the first {Keys.First.Count}" : ""),
            .. Keys.First.Select(static key => $"the key {key.Key} {key.Difference}"),
        ],
    };
}
