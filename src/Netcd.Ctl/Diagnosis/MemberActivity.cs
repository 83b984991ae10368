using System.Globalization;
using System.Text.Json;
using Netcd.Client.Members;

namespace Netcd.Ctl.Diagnosis;

/// <summary>What a member does between two moments, as <c>top</c> shows it.</summary>
/// <param name="Member">The member that is shown.</param>
/// <param name="Before">What it had done at the first; null if it is new here.</param>
/// <param name="Now">What it has done at the second; null if it does not answer.</param>
internal sealed record MemberActivity(ClusterMember Member, MemberLoad? Before, MemberLoad? Now)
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
            $"{Name,-16} {State,-9} {Text(Rate(load => load.Writes)),9} {Text(Rate(load => load.Reads)),9} {Now.Watchers,9} {Now.AnswerTime.TotalMilliseconds,8:0.0} ms");

    public void Write(Utf8JsonWriter json)
    {
        json.WriteString("id", Member.Id);
        json.WriteString("name", Member.Name);
        json.WriteString("state", State);
        if (Now is null)
        {
            return;
        }

        foreach (var (field, count) in new (string, Func<MemberLoad, ulong>)[] { ("writesPerSecond", load => load.Writes), ("readsPerSecond", load => load.Reads) })
        {
            if (Rate(count) is { } rate)
            {
                json.WriteNumber(field, Math.Round(rate, 1));
            }
        }

        json.WriteNumber("watchers", Now.Watchers);
        json.WriteNumber("milliseconds", Math.Round(Now.AnswerTime.TotalMilliseconds, 1));
    }

    private static string Text(double? rate) => rate?.ToString("0.#", CultureInfo.InvariantCulture) ?? "-";

    /// <summary>Null for the first picture, and after a restart, when the member counts from zero again.</summary>
    private double? Rate(Func<MemberLoad, ulong> count) =>
        Now is not null && Before is not null && count(Now) >= count(Before) && Now.At > Before.At
            ? (count(Now) - count(Before)) / (Now.At - Before.At).TotalSeconds
            : null;
}
