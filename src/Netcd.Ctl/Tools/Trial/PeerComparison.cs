using System.Globalization;
using Netcd.SharedSource;

namespace Netcd.Ctl.Tools.Trial;

/// <summary>What the learner's metrics say about its comparisons with one etcd member.</summary>
/// <param name="Last">The last comparison; null if there was none since the learner started.</param>
/// <param name="Changes">The first comparison, and each with another result than the one before; oldest first.</param>
internal sealed record PeerComparison(PeerComparison.Result? Last, IReadOnlyList<PeerComparison.Result> Changes)
{
    /// <summary>The comparison since which the keys have been equal; null if they are not known to be.</summary>
    public Result? EqualSince => Last is { Differs: false } && Changes is [.., { Differs: false } first] ? first : null;

    public IEnumerable<Result> Differences => Changes.Where(static change => change.Differs);

    /// <param name="metrics">The learner's metrics.</param>
    /// <param name="peer">The ID of the member.</param>
    public static PeerComparison Parse(PrometheusText metrics, string peer)
    {
        var last = Samples("netcd_hash_compared_timestamp_seconds") is [var time]
            && Samples("netcd_hash_compared_revision") is [var revision]
            ? new Result(TimeOf(time.Value), (long)revision.Value, Samples("netcd_hash_mismatch") is [{ Value: 1 }])
            : null;
        return new(last, [.. Samples("netcd_hash_result_timestamp_seconds")
            .Select(static sample => new Result(TimeOf(sample.Value), NumberOf(sample["revision"]), sample["result"] != "same"))
            .OrderBy(static change => change.Time)]);

        List<PrometheusText.Sample> Samples(string name) => [.. metrics.Samples(name).Where(sample => sample["To"] == peer)];
    }

    private static long NumberOf(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? (long)number : 0;

    private static DateTimeOffset TimeOf(double seconds) => DateTimeOffset.FromUnixTimeSeconds(Math.Clamp((long)seconds, 0, uint.MaxValue));

    /// <summary>One comparison of the hashes of all v3 keys up to a revision.</summary>
    public sealed record Result(DateTimeOffset Time, long Revision, bool Differs);
}
