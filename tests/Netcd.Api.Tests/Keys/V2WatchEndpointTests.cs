using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.Api.Tests.Running;

namespace Netcd.Api.Tests.Keys;

public sealed class V2WatchEndpointTests
{
    private const string SetA4 = """{"action":"set","node":{"key":"/a","value":"1","modifiedIndex":4,"createdIndex":4}}""" + "\n";

    [Fact]
    public async Task A_long_poll_sends_its_headers_at_once_and_ends_with_the_first_event()
    {
        await using var server = await ApiServer.StartAsync();
        var watcher = server.Connect();
        await watcher.WriteAsync("GET", "/v2/keys/a?wait=true", form: "");
        var head = new ApiResponse(await watcher.ReadHeadAsync(), Body: "");

        await server.SendAsync("PUT", "/v2/keys/b", "value=0");
        await server.SendAsync("DELETE", "/v2/keys/b");
        await server.SendAsync("PUT", "/v2/keys/a", "value=1");

        Assert.Equal((200, "3", "chunked"), (head.Status, head["X-Etcd-Index"], head["Transfer-Encoding"]));
        Assert.Equal(SetA4.Replace('4', '6'), await watcher.ReadChunkAsync());
        Assert.Null(await watcher.ReadChunkAsync());
        Assert.Equal(200, (await watcher.SendAsync("GET", "/v2/keys/a", form: "")).Status); // The connection stays open.
    }

    [Fact]
    public async Task A_stream_stays_open_and_sends_one_chunk_per_event()
    {
        await using var server = await ApiServer.StartAsync();
        var watcher = server.Connect();
        await watcher.WriteAsync("GET", "/v2/keys/?wait=true&recursive=true&stream=true", form: "");
        await watcher.ReadHeadAsync();

        await server.SendAsync("PUT", "/v2/keys/a", "value=1");
        Assert.Equal(SetA4, await watcher.ReadChunkAsync());
        await server.SendAsync("DELETE", "/v2/keys/a");
        Assert.StartsWith("""{"action":"delete","node":{"key":"/a",""", await watcher.ReadChunkAsync());
    }

    [Fact]
    public async Task With_hints_an_idle_stream_sends_keep_alives()
    {
        await using var server = await ApiServer.StartAsync();
        var watcher = server.Connect();
        await watcher.WriteAsync("GET", "/v2/keys/a?wait=true&stream=true&hints=true", form: "");
        await watcher.ReadHeadAsync();

        var idle = watcher.ReadChunkAsync();
        await server.AdvanceAsync(TimeSpan.FromSeconds(29));
        Assert.False(idle.IsCompleted);
        await server.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Equal("\n", await idle);
        await server.SendAsync("PUT", "/v2/keys/a", "value=1");
        Assert.Contains("\"action\":\"set\"", await watcher.ReadChunkAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_hints_a_slow_stream_reports_the_index_to_resume_from()
    {
        await using var server = await ApiServer.StartAsync();
        var watcher = server.Connect();
        await watcher.WriteAsync("GET", "/v2/keys/a?wait=true&stream=true&hints=true", form: "");
        await watcher.ReadHeadAsync();

        // The first event fills the connection's buffer. The following ones fill the watcher's queue.
        var writer = server.Connect();
        while (server.Member.V2Store.Statistics.Watchers > 0)
        {
            await writer.SendAsync("PUT", "/v2/keys/a?noValueOnSuccess=true", "value=" + new string('v', 200_000));
        }

        var text = new StringBuilder();
        while (await watcher.ReadChunkAsync() is { } chunk)
        {
            text.Append(chunk);
        }

        var lines = text.ToString().TrimEnd('\n').Split('\n').Select(line => JsonNode.Parse(line)!).ToArray();
        var last = (int)lines[^2]["node"]!["modifiedIndex"]!;
        Assert.Equal((401, last + 1), ((int)lines[^1]["errorCode"]!, (int)lines[^1]["firstIndex"]!));
        var missed = await server.GetAsync($"/v2/keys/a?wait=true&waitIndex={last + 1}");
        Assert.Equal(last + 1, (int)JsonNode.Parse(missed.Body)!["node"]!["modifiedIndex"]!);
    }

    [Theory]
    [InlineData("", null, "\"index\":1004}\n")]
    [InlineData("&hints=true", "5", "\"index\":1004,\"firstIndex\":5}\n")]
    public async Task With_hints_a_cleared_history_error_has_the_first_available_index(string hints, string? header, string end)
    {
        await using var server = await ApiServer.StartAsync();
        for (var i = 0; i < 1001; i++)
        {
            await server.SendAsync("PUT", "/v2/keys/a", "value=1");
        }

        var response = await server.GetAsync($"/v2/keys/a?wait=true&waitIndex=1{hints}");

        Assert.Equal(400, response.Status);
        Assert.Equal(header, response["X-Netcd-First-Index"]);
        Assert.EndsWith(end, response.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_large_event_is_one_chunk_as_in_etcd()
    {
        await using var server = await ApiServer.StartAsync();
        var value = new string('v', 200_000);
        var watcher = server.Connect();
        await watcher.WriteAsync("GET", "/v2/keys/a?wait=true", form: "");
        await watcher.ReadHeadAsync();

        await server.SendAsync("PUT", "/v2/keys/a", "value=" + value);

        var chunks = new List<string>();
        while (await watcher.ReadChunkAsync() is { } piece)
        {
            chunks.Add(piece);
        }

        Assert.Equal(SetA4.Replace("\"value\":\"1\"", $"\"value\":\"{value}\"", StringComparison.Ordinal), Assert.Single(chunks));
    }

    [Fact]
    public async Task A_watch_from_a_past_index_returns_at_once()
    {
        await using var server = await ApiServer.StartAsync();
        await server.SendAsync("PUT", "/v2/keys/a", "value=1");
        await server.SendAsync("PUT", "/v2/keys/a", "value=2");

        var response = await server.GetAsync("/v2/keys/a?wait=true&waitIndex=4");

        Assert.Equal("5", response["X-Etcd-Index"]);
        Assert.Equal(SetA4, response.Body);
    }

    [Fact]
    public async Task A_watch_from_a_cleared_index_is_rejected()
    {
        await using var server = await ApiServer.StartAsync();
        var connection = server.Connect();
        for (var i = 0; i < 1000; i++)
        {
            await connection.SendAsync("PUT", "/v2/keys/a", "value=1");
        }

        var response = await connection.SendAsync("GET", "/v2/keys/a?wait=true&waitIndex=3", form: "");

        Assert.Equal(400, response.Status);
        Assert.Equal(
            """{"errorCode":401,"message":"The event in requested index is outdated and cleared","cause":"the requested history has been cleared [4/3]","index":1003}""" + "\n",
            response.Body);
    }

    [Fact]
    public async Task A_client_disconnect_frees_its_watcher()
    {
        await using var server = await ApiServer.StartAsync();
        var watcher = server.Connect();
        await watcher.WriteAsync("GET", "/v2/keys/a?wait=true&stream=true", form: "");
        await watcher.ReadHeadAsync();
        Assert.Equal(1, server.Member.V2Store.Statistics.Watchers);

        await watcher.DisconnectAsync();

        Assert.Equal(0, server.Member.V2Store.Statistics.Watchers);
    }

    [Fact]
    public async Task An_expire_event_reaches_its_watcher()
    {
        await using var server = await ApiServer.StartAsync();
        await server.SendAsync("PUT", "/v2/keys/a", "value=1&ttl=1");
        var watcher = server.Connect();
        await watcher.WriteAsync("GET", "/v2/keys/a?wait=true", form: "");
        await watcher.ReadHeadAsync();

        await server.AdvanceAsync(TimeSpan.FromSeconds(2));

        Assert.StartsWith("""{"action":"expire","node":{"key":"/a",""", await watcher.ReadChunkAsync());
    }

    [Fact]
    public async Task A_thousand_watchers_receive_one_event()
    {
        await using var server = await ApiServer.StartAsync();
        var watchers = Enumerable.Range(0, 1000).Select(_ => server.Connect()).ToArray();
        foreach (var watcher in watchers)
        {
            await watcher.WriteAsync("GET", "/v2/keys/a?wait=true", form: "");
            await watcher.ReadHeadAsync();
        }

        await server.SendAsync("PUT", "/v2/keys/a", "value=1");

        foreach (var watcher in watchers)
        {
            Assert.Equal(SetA4, await watcher.ReadChunkAsync());
        }

        Assert.Equal(0, server.Member.V2Store.Statistics.Watchers);
    }

    [Fact]
    public async Task A_slow_consumer_is_disconnected_instead_of_skipping_events()
    {
        await using var server = await ApiServer.StartAsync();
        var watcher = server.Connect();
        await watcher.WriteAsync("GET", "/v2/keys/a?wait=true&stream=true", form: "");
        await watcher.ReadHeadAsync();
        var writer = server.Connect();
        const int Writes = 200; // More than the watcher's queue and the connection's buffer hold together.
        for (var i = 0; i < Writes; i++)
        {
            await writer.SendAsync("PUT", "/v2/keys/a?noValueOnSuccess=true", "value=" + new string('v', 100_000));
        }

        var sent = await watcher.ReadToEndAsync();
        var received = 0;
        foreach (Match document in Regex.Matches(sent, "\"node\":\\{[^}]*\"modifiedIndex\":([0-9]+),"))
        {
            Assert.Equal($"{4 + received++}", document.Groups[1].Value); // No gaps.
        }

        Assert.False(sent.EndsWith("0\r\n\r\n", StringComparison.Ordinal), "A proper end would hide that events are missing.");
        Assert.InRange(received, 100, Writes - 1);
        Assert.Equal(0, server.Member.V2Store.Statistics.Watchers);
    }
}
