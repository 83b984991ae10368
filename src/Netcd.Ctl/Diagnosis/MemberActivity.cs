using System.Globalization;
using System.Text.Json;
using Netcd.Client.Members;

namespace Netcd.Ctl.Diagnosis;

/// <summary>A member's activity between two samples: one row of <c>top</c>.</summary>
/// <param name="Member">The member.</param>
/// <param name="Before">The previous sample; null if there is none.</param>
/// <param name="Now">The current sample; null if the member did not respond.</param>
internal sealed record MemberActivity(ClusterMember Member, MemberSample? Before, MemberSample? Now)
{
    public static string Heading { get; } =
        $"{"MEMBER",-16} {"STATE",-9} {"WRITES/S",9} {"READS/S",9} {"WATCHERS",9} {"ANSWERS IN",11}";

    private string Name => Member.Name.Length > 0 ? Member.Name : Member.Id;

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
            $"{Name,-16} {State,-9} {Text(Rate(load => load.Writes)),9} {Text(Rate(load => load.Reads)),9} {Now.Watchers,9} "
                + $"{Now.Latency.TotalMilliseconds,8:0.0} ms");

    public void Write(Utf8JsonWriter json)
    {
        json.WriteString("id", Member.Id);
        json.WriteString("name", Member.Name);
        json.WriteString("state", State);
        if (Now is null)
        {
            return;
        }

        foreach (var (field, count) in
            new (string, Func<MemberSample, ulong>)[] { ("writesPerSecond", load => load.Writes), ("readsPerSecond", load => load.Reads) })
        {
            if (Rate(count) is { } rate)
            {
                json.WriteNumber(field, Math.Round(rate, 1));
            }
        }

        json.WriteNumber("watchers", Now.Watchers);
        json.WriteNumber("milliseconds", Math.Round(Now.Latency.TotalMilliseconds, 1));
    }

    private static string Text(double? rate) => rate?.ToString("0.#", CultureInfo.InvariantCulture) ?? "-";

    /// <summary>Returns the rate per second. Null on the first refresh, and after a restart has reset the member's counters.</summary>
    private double? Rate(Func<MemberSample, ulong> count) =>
        Now is not null && Before is not null && count(Now) >= count(Before) && Now.At > Before.At
            ? (count(Now) - count(Before)) / (Now.At - Before.At).TotalSeconds
            : null;
}
