using System.Globalization;
using System.Text.Json;
using Netcd.Client.Statistics;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>A client's activity at one member between two samples: one row of <c>top</c>.</summary>
/// <param name="Member">The member's name.</param>
/// <param name="Before">The client in the previous sample; null if it is new.</param>
/// <param name="Now">The client in the current sample.</param>
/// <param name="Seconds">The time between the samples; null on the first refresh, which has no rates.</param>
internal sealed record ClientRow(string Member, ClientActivity? Before, ClientActivity Now, double? Seconds)
{
    public static string Heading { get; } =
        $"{"CLIENT",-28} {"MEMBER",-16} {"REQUESTS/S",10} {"KB/S",9} {"IN FLIGHT",9} {"WATCHES",7} {"HELD/S",7} {"OVER/S",7} PREFIXES";

    private double? Requests => Rate(static client => client.Requests);

    private double? Bytes => Rate(static client => client.Bytes);

    /// <summary>Seconds of requests per second, which is their average number in flight.</summary>
    private double? InFlight => Rate(static client => client.Time.TotalSeconds);

    private double? Held => Rate(static client => client.Held);

    private double? OverLimit => Rate(static client => client.OverLimit);

    /// <summary>Returns the clients of all members.</summary>
    public static IEnumerable<ClientRow> Of(IEnumerable<MemberActivity> members) => members.SelectMany(RowsOf);

    /// <summary>Puts the client with the most time, requests, bytes or watches first.</summary>
    public static IEnumerable<ClientRow> Sort(IEnumerable<ClientRow> rows, string order) => rows
        .OrderByDescending(row => order switch
        {
            "time" => row.InFlight,
            "bytes" => row.Bytes ?? row.Now.Bytes,
            "watches" => row.Now.Watches,
            _ => null,
        })
        .ThenByDescending(static row => row.Requests ?? row.Now.Requests);

    public override string ToString() =>
        $"{SingleLine.Escape(Now.Name),-28} {SingleLine.Escape(Member),-16} {Text(Requests),10} {Text(Bytes / 1000),9} {Text(InFlight),9} "
        + $"{Text(Now.Watches),7} {Text(Held),7} {Text(OverLimit),7} {SingleLine.Escape(string.Join(' ', Now.Prefixes))}";

    public void Write(Utf8JsonWriter json)
    {
        json.WriteString("name", Now.Name);
        json.WriteString("member", Member);
        foreach (var (field, value) in new[]
        {
            ("requestsPerSecond", Requests), ("bytesPerSecond", Bytes), ("inFlight", InFlight), ("watches", Now.Watches),
            ("heldPerSecond", Held), ("overLimitPerSecond", OverLimit),
        })
        {
            if (value is { } known)
            {
                json.WriteNumber(field, Math.Round(known, 1));
            }
        }

        json.WriteTexts("prefixes", Now.Prefixes);
    }

    private static IEnumerable<ClientRow> RowsOf(MemberActivity member)
    {
        var before = (member.Before?.Clients ?? []).ToLookup(static client => client.Name);
        var seconds = (member.Now?.At - member.Before?.At)?.TotalSeconds;
        return (member.Now?.Clients ?? []).Select(client => new ClientRow(
            MemberDiagnosis.NameOf(member.Member),
            before[client.Name].FirstOrDefault(earlier => earlier.Requests <= client.Requests), // Otherwise its counters have restarted.
            client,
            seconds > 0 ? seconds : null));
    }

    private static string Text(double? rate) => rate?.ToString("0.#", CultureInfo.InvariantCulture) ?? "-";

    private double? Rate(Func<ClientActivity, double> count) => (count(Now) - (Before is null ? 0 : count(Before))) / Seconds;
}
