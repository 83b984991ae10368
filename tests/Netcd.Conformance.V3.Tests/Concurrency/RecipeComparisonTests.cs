using System.Text;
using System.Text.Json.Nodes;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;
using static Netcd.TestKit.Clusters.V3Gateway;

namespace Netcd.Conformance.V3.Tests.Concurrency;

/// <summary>Plays one script of locks and elections to etcd 3.5 and netcd, waits included.</summary>
public sealed class RecipeComparisonTests
{
    [Fact]
    public async Task Responses_and_keys_are_those_of_etcd()
    {
        using var folder = new TemporaryDirectory();
        using var etcd = new V3Server(await ServerProcess.StartAsync(ServerProgram.Etcd35, new() { DataDir = folder.Child("etcd") }));
        using var netcd = await V3Server.StartNetcdAsync(folder.Child("netcd"), snapshotCount: 100);

        var (expected, actual) = (await PlayAsync(etcd), await PlayAsync(netcd));
        Assert.All(expected.Split('\n').Zip(actual.Split('\n')), static lines => Assert.Equal(lines.First, lines.Second));

        await netcd.PostAsync("/v3/election/resign", """{"leader":{"key":"eA=="}}""");
        Assert.DoesNotContain("\"ID\":*", await netcd.PostAsync("/v3/lease/leases", "{}"), StringComparison.Ordinal);
    }

    /// <summary>Removes what depends on the gateway that an etcd was built with: spaces, and the form of an error.</summary>
    private static string Normalize(string response) =>
        response.StartsWith('5') && JsonNode.Parse(response[response.IndexOf('{', StringComparison.Ordinal)..]) is { } error
            ? $"{response[..3]} {error["code"]} {error["message"]}"
            : response.Replace(", ", ",", StringComparison.Ordinal);

    private static async Task<string> PlayAsync(V3Server server)
    {
        var transcript = new StringBuilder();
        await CallAsync("lease/grant", "'ID':171,'TTL':1000");
        await CallAsync("lease/grant", "'ID':-18,'TTL':1000");
        await CallAsync("lock/lock", "'name':'bg==','lease':7");
        await CallAsync("lock/lock", "'name':'bg==','lease':171");
        await CallAsync("lock/lock", "'lease':171");
        await CallAsync("lock/lock", "'name':'bg==','lease':171");
        var waiting = await QueueAsync("lock/lock", "'name':'bg==','lease':-18", key: "n/-12");
        await CallAsync("lock/unlock", $"'key':'{Base64("n/ab")}'");
        transcript.AppendLine(await waiting);
        await CallAsync("lock/unlock", $"'key':'{Base64("n/ab")}'");
        await CallAsync("lock/unlock", "");

        var leader = $"'leader':{{'name':'ZQ==','key':'{Base64("e/ab")}','rev':6,'lease':171}}";
        await CallAsync("election/leader", "'name':'ZQ=='");
        await CallAsync("election/campaign", "'name':'ZQ==','lease':7");
        await CallAsync("election/campaign", "'name':'ZQ==','lease':171,'value':'MQ=='");
        await CallAsync("election/campaign", "'name':'ZQ==','lease':171,'value':'Mg=='");
        waiting = await QueueAsync("election/campaign", "'name':'ZQ==','lease':-18,'value':'Mw=='", key: "e/-12");
        await CallAsync("election/proclaim", $"{leader},'value':'NA=='");
        await CallAsync("election/leader", "'name':'ZQ=='");
        transcript.AppendLine(
            Normalize(await server.ExchangeWebSocketAsync("/v3/election/observe", ["""{"name":"ZQ=="}"""], responseCount: 1)));
        await CallAsync("election/resign", leader);
        transcript.AppendLine(await waiting);
        foreach (var fields in (string[])[leader, "", "'leader':{'lease':171}"])
        {
            await CallAsync("election/proclaim", fields);
            await CallAsync("election/resign", fields);
        }

        await CallAsync("kv/range", "'key':'AA==','range_end':'AA=='");
        return transcript.ToString();

        async Task<string> PostAsync(string path, string fields) =>
            Normalize(await server.PostAsync($"/v3/{path}", $"{{{fields.Replace('\'', '"')}}}"));

        async Task CallAsync(string path, string fields) => transcript.Append(path).Append(' ').AppendLine(await PostAsync(path, fields));

        async Task<Task<string>> QueueAsync(string path, string fields, string key)
        {
            var call = PostAsync(path, fields);
            await Poll.UntilAsync(
                $"{key} exists",
                async () => (await PostAsync("kv/range", $"'key':'{Base64(key)}'")).Contains("kvs", StringComparison.Ordinal) ? key : null,
                transcript.ToString);
            return call;
        }
    }
}
