using System.Text;
using System.Text.Json.Nodes;

namespace Netcd.EndToEnd.Tests.Cluster.Recording;

/// <summary>A key, its value and its modified index.</summary>
internal sealed record StoredWrite(ulong Index, string Key, string Value)
{
    /// <summary>Parses the response to a write, or an event.</summary>
    public static StoredWrite OfResponse(string latin1Json) => OfNode(Parse(latin1Json)["node"]);

    /// <summary>Parses all keys of a directory listing, ordered by index.</summary>
    public static IReadOnlyList<StoredWrite> OfListing(string latin1Json) =>
        [.. Leaves(Parse(latin1Json)["node"]).Select(OfNode).OrderBy(write => write.Index)];

    private static JsonNode Parse(string latin1Json) =>
        JsonNode.Parse(Encoding.Latin1.GetBytes(latin1Json)) ?? throw new FormatException("null is no answer.");

    private static IEnumerable<JsonNode?> Leaves(JsonNode? node) =>
        node?["dir"] is null ? [node] : node["nodes"]?.AsArray().SelectMany(Leaves) ?? [];

    private static StoredWrite OfNode(JsonNode? node) =>
        node?["modifiedIndex"] is { } index && node["key"] is { } key && node["value"] is { } value
            ? new StoredWrite(index.GetValue<ulong>(), key.GetValue<string>(), value.GetValue<string>())
            : throw new FormatException($"Not a key: {node?.ToJsonString()}");
}
