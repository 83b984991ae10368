using System.Globalization;
using System.Text.Json;
using Netcd.Client.Members;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>A member's activity between two samples: one row of <c>top</c>.</summary>
/// <param name="Member">The member.</param>
/// <param name="Before">The previous sample; null if there is none.</param>
/// <param name="Now">The current sample; null if the member did not respond.</param>
internal sealed record MemberActivity(ClusterMember Member, MemberSample? Before, MemberSample? Now)
{
    public static string Heading { get; } =
        $"{"MEMBER",-16} {"STATE",-9} {"V2 WRITES/S",11} {"READS/S",8} {"WATCHERS",8} {"LATENCY",11} "
        + $"{"V3 WRITES/S",12} {"READS/S",8} {"WATCHERS",8} {"SIZE MB",8}";

    private string Name => SingleLine.Escape(MemberDiagnosis.NameOf(Member));

    private string State => Now switch
    {
        null => "down",
        { Leader: null } => "no leader",
        { Leader: var leader } => leader == Member.Id ? "leader" : "follower",
    };

    public override string ToString() => Now is null
        ? $"{Name,-16} {State}"
        : string.Create(
            CultureInfo.InvariantCulture,
            $"{Name,-16} {State,-9} {Text(Rate(load => load.Writes)),11} {Text(Rate(load => load.Reads)),8} {Text(Now.Watchers),8} "
                + $"{Now.Latency.TotalMilliseconds,8:0.0} ms {Text(Rate(load => load.Metrics.V3Writes)),12} "
                + $"{Text(Rate(load => load.Metrics.V3Reads)),8} {Text(Now.Metrics.V3Watchers),8} {Text(Now.Metrics.V3Bytes / 1e6),8}");

    public void Write(Utf8JsonWriter json)
    {
        json.WriteString("id", Member.Id);
        json.WriteString("name", Member.Name);
        json.WriteString("state", State);
        if (Now is null)
        {
            return;
        }

        foreach (var (field, value) in new[]
        {
            ("writesPerSecond", Rate(load => load.Writes)), ("readsPerSecond", Rate(load => load.Reads)), ("watchers", Now.Watchers),
            ("milliseconds", Now.Latency.TotalMilliseconds), ("v3WritesPerSecond", Rate(load => load.Metrics.V3Writes)),
            ("v3ReadsPerSecond", Rate(load => load.Metrics.V3Reads)), ("v3Watchers", Now.Metrics.V3Watchers),
            ("v3Bytes", Now.Metrics.V3Bytes),
        })
        {
            if (value is { } known)
            {
                json.WriteNumber(field, Math.Round(known, 1));
            }
        }
    }

    private static string Text(double? rate) => rate?.ToString("0.#", CultureInfo.InvariantCulture) ?? "-";

    /// <summary>Returns the rate per second. Null on the first refresh, and after a restart has reset the member's counters.</summary>
    private double? Rate(Func<MemberSample, double?> count) =>
        Now is not null && Before is not null && count(Now) >= count(Before) && Now.At > Before.At
            ? (count(Now) - count(Before)) / (Now.At - Before.At).TotalSeconds
            : null;
}
