using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.Kubernetes.Decoding;

namespace Netcd.Kubernetes.Showing;

/// <summary>Reads from <c>managedFields</c> which clients have changed an object. It names nobody unless that is certain.</summary>
/// <remarks>
/// The API server stamps the entry of a manager with the second in which it has set a field. Two writes of one manager in a second, and
/// an update that only removes fields, leave no trace. An undo writes old entries, whose times are earlier than those that it replaces.
/// </remarks>
public static class FieldManagers
{
    private static readonly TimeSpan ClockSkewMax = TimeSpan.FromMinutes(1);

    /// <summary>Returns the manager of one write; nothing if it is unknown.</summary>
    /// <param name="before">Null if the write has created the object.</param>
    /// <param name="after">What it has stored.</param>
    /// <param name="time">When it was made; null if that is unknown.</param>
    public static IReadOnlyList<string> OfWrite(KubernetesObject? before, KubernetesObject after, DateTimeOffset? time)
    {
        ArgumentNullException.ThrowIfNull(after);
        return FindWriters(before, after) is [var only] && !((time - only.Time)?.Duration() > ClockSkewMax) ? [only.Manager] : [];
    }

    /// <summary>Returns the managers of many writes, the latest last. Those of the status count if nothing else differs.</summary>
    public static IReadOnlyList<string> OfWrites(KubernetesObject? before, KubernetesObject after)
    {
        ArgumentNullException.ThrowIfNull(after);
        before = before?.Metadata.TextOf("uid") == after.Metadata.TextOf("uid") ? before : null;
        var isOfStatus = before is not null && before.DiffersOnlyInStatus(after);
        return before is not null && LosesField(before.ToIntent(), after.ToIntent())
            ? []
            : [.. FindWriters(before, after).Where(entry => entry.Subresource == "status" == isOfStatus).OrderBy(static entry => entry.Time)
                .Select(static entry => entry.Manager).Distinct()];
    }

    private static List<Entry> FindWriters(KubernetesObject? before, KubernetesObject after)
    {
        var (old, now) = (EntriesOf(before), EntriesOf(after));
        var latest = old.Max(static entry => entry.Time);
        return now.Exists(entry => entry.Time < old.Find(entry.IsOfSameClient)?.Time) ? [] : now.FindAll(entry =>
        {
            var earlier = old.Find(entry.IsOfSameClient);
            return entry.Time is { } time
                ? !(time <= earlier?.Time || time < latest)
                : entry.Subresource == "scale" && earlier is null; // The API server gives that entry no time.
        });
    }

    private static List<Entry> EntriesOf(KubernetesObject? one) =>
    [
        .. from entry in (one?.Metadata?["managedFields"] as JsonArray ?? []).OfType<JsonObject>()
           where entry.TextOf("manager") != ""
           select new Entry(
               entry.TextOf("manager"), $"{entry.TextOf("operation")} {entry.TextOf("apiVersion")}", entry.TextOf("subresource"),
               DateTimeOffset.TryParse(entry.TextOf("time"), CultureInfo.InvariantCulture, out var time) ? time : null),
    ];

    private static bool LosesField(JsonNode? before, JsonNode? after) => (before, after) switch
    {
        (JsonObject old, JsonObject now) => old.Any(field => !now.ContainsKey(field.Key) || LosesField(field.Value, now[field.Key])),
        (JsonArray old, JsonArray now) => old.Count > now.Count || old.Zip(now, LosesField).Contains(true),
        _ => false,
    };

    private sealed record Entry(string Manager, string Operation, string Subresource, DateTimeOffset? Time)
    {
        public bool IsOfSameClient(Entry other) => this with { Time = other.Time } == other;
    }
}
