using System.Buffers;
using System.Text;
using Netcd.Store.V2.Json;

namespace Netcd.Store.V2.Tests;

/// <summary>Tests directory listings returned by GET.</summary>
public class ListingTests
{
    private readonly StoreDriver _store = new();

    [Fact]
    public void A_listing_is_in_byte_order_at_every_level()
    {
        foreach (var key in new[] { "/b", "/a/z", "/a/y", "/B", "/a-b", "/é" })
        {
            _store.Set(key, "");
        }

        Assert.Equal(["/B", "/a", "/a-b", "/b", "/é"], Keys(_store.Get("/")));
        Assert.Equal(["/B", "/a", "/a/y", "/a/z", "/a-b", "/b", "/é"], Keys(_store.GetRecursively("/")));
    }

    [Fact]
    public void A_plain_listing_shows_one_level()
    {
        _store.Set("/d/e/f", "1");

        Assert.Equal(
            """{"action":"get","node":{"dir":true,"nodes":[{"key":"/d","dir":true,"modifiedIndex":1,"createdIndex":1}]}}""",
            _store.Get("/"));
    }

    [Fact]
    public void Hidden_nodes_and_their_descendants_are_omitted()
    {
        _store.Set("/a", "1");
        _store.Set("/_h/x", "1");
        _store.Set("/d/_i", "1");
        _store.Set("/d/j", "1");

        Assert.Equal(["/a", "/d", "/d/j"], Keys(_store.GetRecursively("/")));
        Assert.Equal(["/a", "/d"], Keys(_store.Get("/")));
    }

    [Fact]
    public void A_hidden_node_is_shown_when_requested_by_name()
    {
        _store.Set("/_h/x", "1");
        _store.Set("/_h/_y", "2");

        Assert.Equal(["/_h", "/_h/x"], Keys(_store.Get("/_h")));
        Assert.Equal(["/_h/_y"], Keys(_store.Get("/_h/_y")));
    }

    [Fact]
    public void A_directory_without_visible_children_has_no_nodes_field()
    {
        _store.CreateDirectory("/d");
        _store.Set("/e/_h", "1");

        Assert.Equal(
            """{"action":"get","node":{"dir":true,"nodes":[{"key":"/d","dir":true,"modifiedIndex":1,"createdIndex":1},{"key":"/e","dir":true,"modifiedIndex":2,"createdIndex":2}]}}""",
            _store.GetRecursively("/"));
    }

    [Fact]
    public void A_listing_shows_the_TTL_of_children()
    {
        _store.Set("/d/k", "1", ttlSeconds: 60);
        _store.NowNs += 2 * StoreDriver.Second;

        Assert.Contains("\"expiration\":\"2026-11-20T18:01:00Z\",\"ttl\":58", _store.Get("/d"));
    }

    [Fact]
    public void A_read_result_is_not_affected_by_later_writes()
    {
        for (var i = 0; i < 100; i++)
        {
            _store.Set($"/d/{i:d3}", "old");
        }

        var found = Assert.IsType<V2GetResult.Found>(_store.Store.Get(StoreDriver.Key("/d")));
        var before = Show(found);
        _store.Set("/d/050", "new");
        _store.Delete("/d/051");
        _store.DeleteRecursively("/d");

        Assert.Equal(before, Show(found));
        Assert.Equal(100, found.Node.ChildCount);
        Assert.Equal(100ul, found.Index);
    }

    [Fact]
    public void A_very_deep_key_is_written_listed_saved_loaded_and_deleted()
    {
        const int Depth = 3_000;
        _store.Set(string.Concat(Enumerable.Repeat("/d", Depth)), "deep", ttlSeconds: 5);

        Assert.Equal(Depth, Keys(_store.GetRecursively("/")).Count);
        _store.RoundTrip();
        Assert.Equal(Depth, Keys(_store.GetRecursively("/")).Count);
        using var watcher = _store.Watch("/", recursive: true, stream: false, sinceIndex: 0);
        _store.DeleteRecursively("/d");
        Assert.Equal(["2 delete /1/d", null], StoreDriver.Drain(watcher));
        Assert.Null(_store.Store.NextExpirationNs);
    }

    [Fact]
    public void Peek_exposes_the_tree_including_hidden_nodes()
    {
        _store.Set("/d/b", "2");
        _store.Set("/d/_a", "1");

        var directory = _store.Store.Peek(StoreDriver.Key("/d"));

        Assert.NotNull(directory);
        Assert.Equal(["/1/d/_a", "/1/d/b"], directory.Value.Children.Select(child => child.Path.ToString()));
        Assert.Equal("2"u8.ToArray(), directory.Value.Child("b"u8)?.Value);
        Assert.Null(directory.Value.Child("c"u8));
        Assert.Null(_store.Store.Peek(StoreDriver.Key("/none")));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(50)]
    [InlineData(1000)]
    public void A_listing_written_in_chunks_is_identical_and_ignores_later_writes(int chunkBytes)
    {
        for (var i = 0; i < 30; i++)
        {
            _store.Set($"/d/{i % 7}/{i}", $"{i}");
        }

        var found = Assert.IsType<V2GetResult.Found>(_store.Store.Get(StoreDriver.Key("/d")));
        var whole = Show(found);
        var output = new ArrayBufferWriter<byte>();
        var listing = new ListingJson(found.Node, recursive: true, StoreDriver.StartNs, offsetNs: 0);
        var chunks = 1;
        while (!listing.Write(output, chunkBytes))
        {
            chunks++;
            _store.Set($"/d/later/{chunks}", "unseen");
        }

        Assert.Equal(whole, Encoding.UTF8.GetString(output.WrittenSpan));
        Assert.True(chunks > whole.Length / (chunkBytes + 200));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(50)]
    [InlineData(4096)]
    public void A_long_value_is_written_in_parts_that_split_no_character(int chunkBytes)
    {
        _store.Set("/k", string.Concat(Enumerable.Repeat("ab\"\u00e4<\u2028\U0001F600\n", 5000)));
        var found = Assert.IsType<V2GetResult.Found>(_store.Store.Get(StoreDriver.Key("/k")));
        var output = new ArrayBufferWriter<byte>();
        var listing = new ListingJson(found.Node, recursive: false, StoreDriver.StartNs, offsetNs: 0);

        for (var isComplete = false; !isComplete;)
        {
            var before = output.WrittenCount;
            isComplete = listing.Write(output, chunkBytes);
            Assert.InRange(output.WrittenCount - before, 1, chunkBytes + 1200);
        }

        Assert.Equal(Show(found), Encoding.UTF8.GetString(output.WrittenSpan));
    }

    private static string Show(V2GetResult.Found found)
    {
        var output = new ArrayBufferWriter<byte>();
        V2ResponseJson.WriteGet(output, found.Node, recursive: true, StoreDriver.StartNs, offsetNs: 0);
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }

    private static List<string> Keys(string json) =>
        [.. json.Split("\"key\":\"").Skip(1).Select(rest => rest[..rest.IndexOf('"', StringComparison.Ordinal)])];
}
