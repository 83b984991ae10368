using System.Text;
using System.Text.Json.Nodes;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.TakeOver;

/// <summary>The state that a member's clients see. Two members with equal states hold the same data.</summary>
internal sealed record VisibleState(ulong Index, string ClusterId, string Keys, string Members)
{
    public static async Task<VisibleState> ReadAsync(ServerProcess server)
    {
        var keys = await server.GetAsync("/v2/keys/?recursive=true&sorted=true");
        var members = await server.GetAsync("/v2/members");
        return new VisibleState(
            keys.EtcdIndex,
            keys.Header("X-Etcd-Cluster-Id") ?? "none",
            WithoutTtls(keys.Body),
            members.Body);
    }

    /// <summary>Reads the member's event history, one event per given index.</summary>
    public static async Task<IReadOnlyList<string>> HistoryAsync(ServerProcess server, IEnumerable<ulong> indexes)
    {
        List<string> events = [];
        foreach (var index in indexes)
        {
            var response = await server.GetAsync($"/v2/keys/?wait=true&recursive=true&waitIndex={index}");
            events.Add(WithoutTtls(response.Body));
        }

        return events;
    }

    /// <summary>Asserts that both are equal, ignoring remaining TTLs.</summary>
    public static void AssertSame(JsonNode? expected, string latin1Json)
    {
        RemoveTtl(expected);
        var actual = JsonNode.Parse(Encoding.Latin1.GetBytes(latin1Json));
        RemoveTtl(actual);
        Assert.True(
            JsonNode.DeepEquals(expected, actual),
            $"expected {expected?.ToJsonString()}\nactual   {actual?.ToJsonString()}");
    }

    /// <summary>Removes the remaining TTLs, which decrease over time. Keeps the expiration times.</summary>
    public static string WithoutTtls(string latin1Json)
    {
        var root = JsonNode.Parse(Encoding.Latin1.GetBytes(latin1Json))
            ?? throw new FormatException($"Not JSON: {latin1Json}");
        RemoveTtl(root);
        return root.ToJsonString();
    }

    public static void RemoveTtl(JsonNode? node)
    {
        switch (node)
        {
            case JsonObject fields:
                fields.Remove("ttl");
                foreach (var (_, value) in fields)
                {
                    RemoveTtl(value);
                }

                break;
            case JsonArray items:
                foreach (var item in items)
                {
                    RemoveTtl(item);
                }

                break;
        }
    }
}
