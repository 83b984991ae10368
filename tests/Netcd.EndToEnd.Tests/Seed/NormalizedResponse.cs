using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Netcd.EndToEnd.Tests.Seed;

/// <summary>Normalizes a response by removing what varies between servers: times, IDs, versions, URLs and index values.</summary>
internal static partial class NormalizedResponse
{
    /// <summary>Sorts the fields and replaces each index with its rank among the indexes in the response.</summary>
    public static string Of(string json)
    {
        var root = JsonNode.Parse(json) ?? throw new FormatException($"Not JSON: {json}");
        List<ulong> indexes = [];
        CollectIndexes(root, indexes);
        var ranks = indexes.Distinct().Order().Select((index, rank) => (index, rank)).ToDictionary();
        return Normalize(name: string.Empty, root, ranks);
    }

    /// <summary>The TTLs that <see cref="Of"/> leaves out, since they count down.</summary>
    public static int[] TtlsOf(string json) =>
        [.. Ttl().Matches(json).Select(static match => int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture))];

    private static void CollectIndexes(JsonNode? node, List<ulong> indexes)
    {
        switch (node)
        {
            case JsonObject fields:
                foreach (var (name, value) in fields)
                {
                    if (name is "createdIndex" or "modifiedIndex")
                    {
                        indexes.Add(value!.GetValue<ulong>()); // These fields are always numbers.
                    }

                    CollectIndexes(value, indexes);
                }

                break;
            case JsonArray items:
                foreach (var item in items)
                {
                    CollectIndexes(item, indexes);
                }

                break;
        }
    }

    private static string Normalize(string name, JsonNode? node, Dictionary<ulong, int> ranks) => node switch
    {
        JsonObject fields => "{" + string.Join(", ", fields.OrderBy(field => field.Key, StringComparer.Ordinal)
            .Select(field => $"{field.Key}: {Normalize(field.Key, field.Value, ranks)}")) + "}",
        JsonArray items => "[" + string.Join(", ", items.Select(item => Normalize(name, item, ranks))) + "]",
        _ => name switch
        {
            "createdIndex" or "modifiedIndex" => $"index {ranks[node!.GetValue<ulong>()]}", // Not null, as in CollectIndexes.
            "index" => "some index",
            "ttl" => "some seconds",
            "expiration" or "startTime" or "uptime" => "some time",
            "id" or "leader" => "some ID",
            "name" or "clientURLs" or "peerURLs" => "some name",
            "etcdserver" or "etcdcluster" => "some version",
            "cause" => Bracketed().Replace(node!.GetValue<string>(), "[oldest/asked]"), // Always a string in the error format.
            "key" => InOrderKey().Replace(node!.GetValue<string>(), match => // Always a string.
                $"/in-order {ranks[ulong.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture)]}"),
            _ => node?.ToJsonString(JsonSerializerOptions.Default) ?? "null",
        },
    };

    [GeneratedRegex("\"ttl\": *(-?[0-9]+)")]
    private static partial Regex Ttl();

    [GeneratedRegex("/([0-9]{20})$")]
    private static partial Regex InOrderKey();

    [GeneratedRegex(@"\[[0-9]+/[0-9]+\]")]
    private static partial Regex Bracketed();
}
