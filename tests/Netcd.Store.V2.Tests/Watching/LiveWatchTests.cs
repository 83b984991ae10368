using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Netcd.Store.V2.Events;

namespace Netcd.Store.V2.Tests.Watching;

/// <summary>Tests which events reach a watcher that was registered before they happened.</summary>
public class LiveWatchTests
{
    private readonly StoreDriver _store = new();

    public static TheoryData<string, bool, string, bool> Deliveries => new()
    {
        // watched key, recursive, key that is set, whether notified
        { "/a", false, "/a", true },
        { "/a", true, "/a", true },
        { "/a", true, "/a/b", true },
        { "/a", true, "/a/b/c/d", true },
        { "/a", false, "/a/b", false },      // A non-recursive watch does not see children.
        { "/a", true, "/ab", false },
        { "/a/b", true, "/a", false },
        { "/", true, "/x", true },
        { "/", false, "/x", false },
        { "/_h", false, "/_h", true },       // A hidden key is visible to a watch that names it,
        { "/", true, "/_h", false },         // but not to a watch of an ancestor.
        { "/", true, "/_h/x", false },
        { "/a", true, "/a/_h/x", false },
        { "/a", true, "/a/x/_h", false },
        { "/a/_h", true, "/a/_h/x", true },  // Only segments below the watched key count as hidden.
        { "/a/_h", true, "/a/_h/_x", false },
        { "/a/_h", true, "/a/_h", true },
        { "/a", true, "/a/b_", true },
    };

    [Theory, MemberData(nameof(Deliveries))]
    public void A_write_notifies_watchers_of_its_key_and_recursive_watchers_of_ancestors(
        string watched, bool recursive, string key, bool notified)
    {
        using var watcher = _store.Watch(watched, recursive, stream: true, sinceIndex: 0);

        _store.Set(key, "1");

        Assert.Equal(notified ? [$"1 set /1{key}"] : [], StoreDriver.Drain(watcher));
    }

    public static TheoryData<string, bool, bool> Removals => new()
    {
        // watched key, recursive, whether notified of the removal of /d; /d contains /d/a, /d/_h/x and the empty /d/e
        { "/d", false, true },
        { "/d", true, true },
        { "/", true, true },
        { "/", false, false },
        { "/d/a", false, true },
        { "/d/a", true, true },
        { "/d/_h", false, true },       // Hidden nodes are removed too.
        { "/d/_h/x", false, true },
        { "/d/e", true, true },
        { "/d/none", false, false },    // This key did not exist.
        { "/d/none", true, false },
        { "/d/a/none", true, false },
        { "/da", true, false },
    };

    [Theory, MemberData(nameof(Removals))]
    public void Removing_a_directory_notifies_the_watchers_of_each_removed_node_once(
        string watched, bool recursive, bool notified)
    {
        _store.Set("/d/a", "1");
        _store.Set("/d/_h/x", "1");
        _store.CreateDirectory("/d/e");
        using var watcher = _store.Watch(watched, recursive, stream: true, sinceIndex: 0);

        _store.DeleteRecursively("/d");

        Assert.Equal(notified ? ["4 delete /1/d"] : [], StoreDriver.Drain(watcher));
    }

    [Theory]
    [InlineData("delete")]
    [InlineData("compareAndDelete")]
    [InlineData("expire")]
    public void A_stream_is_notified_once_of_the_removal_of_its_key(string action)
    {
        _store.Set("/k", "1", ttlSeconds: 1);
        using var watcher = _store.Watch("/k", recursive: false, stream: true, sinceIndex: 0);
        using var recursive = _store.Watch("/k", recursive: true, stream: true, sinceIndex: 0);
        _store.NowNs += StoreDriver.Second;

        _ = action switch
        {
            "delete" => _store.Delete("/k"),
            "compareAndDelete" => _store.CompareAndDelete("/k", "1", prevIndex: 0),
            _ => $"{_store.Expire()}",
        };

        Assert.Equal([$"2 {action} /1/k"], StoreDriver.Drain(watcher));
        Assert.Equal([$"2 {action} /1/k"], StoreDriver.Drain(recursive));
    }

    [Fact]
    public void An_expired_directory_notifies_watchers_of_its_descendants()
    {
        _store.SetDirectory("/d", ttlSeconds: 1);
        _store.Set("/d/k", "1");
        using var watcher = _store.Watch("/d/k", recursive: false, stream: true, sinceIndex: 0);
        _store.NowNs += StoreDriver.Second;
        _store.Expire();

        Assert.Equal(["3 expire /1/d"], StoreDriver.Drain(watcher));
    }

    [Fact]
    public void Implicitly_created_parents_produce_no_event()
    {
        using var watcher = _store.Watch("/a", recursive: false, stream: true, sinceIndex: 0);
        _store.Set("/a/b", "1");

        Assert.Empty(StoreDriver.Drain(watcher));
    }

    [Fact]
    public void A_long_poll_ends_with_its_first_event()
    {
        using var watcher = _store.Watch("/k", recursive: false, stream: false, sinceIndex: 0);
        _store.Set("/other", "1");
        _store.Set("/k", "1");
        _store.Set("/k", "2");

        Assert.Equal(["2 set /1/k", null], StoreDriver.Drain(watcher));
        Assert.Equal(0, _store.Store.Statistics.Watchers);
    }

    [Fact]
    public void A_watch_for_a_future_index_skips_earlier_events()
    {
        using var poll = _store.Watch("/k", recursive: false, stream: false, sinceIndex: 3);
        using var stream = _store.Watch("/k", recursive: false, stream: true, sinceIndex: 3);
        for (var i = 0; i < 4; i++)
        {
            _store.Set("/k", $"{i}");
        }

        Assert.Equal(["3 set /1/k", null], StoreDriver.Drain(poll));
        Assert.Equal(["3 set /1/k", "4 set /1/k"], StoreDriver.Drain(stream));
    }

    [Fact]
    public async Task All_watchers_of_an_event_share_its_JSON()
    {
        using var first = _store.Watch("/k", recursive: false, stream: true, sinceIndex: 0);
        using var second = _store.Watch("/", recursive: true, stream: true, sinceIndex: 0);
        _store.Set("/k", "1");

        var received = await first.NextAsync(CancellationToken.None);
        var receivedBySecond = await second.NextAsync(CancellationToken.None);
        Assert.NotNull(received);
        Assert.Equal(
            "{\"action\":\"set\",\"node\":{\"key\":\"/k\",\"value\":\"1\",\"modifiedIndex\":1,\"createdIndex\":1}}\n"u8,
            received.ShareClientJson(offsetNs: 0).Span);
        Assert.True(received.ShareClientJson(offsetNs: 0).Equals(receivedBySecond?.ShareClientJson(offsetNs: 0)));
    }

    [Fact]
    public async Task A_large_event_does_not_keep_its_JSON_alive()
    {
        using var watcher = _store.Watch("/k", recursive: false, stream: true, sinceIndex: 0);
        _store.Set("/k", new string('z', 5000));
        var received = await watcher.NextAsync(CancellationToken.None);
        Assert.NotNull(received);

        var text = WeakReferenceToJson(received);
        GC.Collect();

        Assert.False(text.IsAlive);
        Assert.Equal(5000, received.ShareClientJson(offsetNs: 0).Span.Count((byte)'z'));
    }

    [Fact]
    public void Writes_in_the_clusters_key_space_do_not_reach_clients()
    {
        using var watcher = _store.Watch("/", recursive: true, stream: true, sinceIndex: 0);
        _store.Store.Set(KeyPath.Parse("/0/members/x"), directory: false, [], Expiration.None, _store.NowNs);
        _store.Store.Set(KeyPath.Parse("/1x"), directory: false, [], Expiration.None, _store.NowNs);

        Assert.Empty(StoreDriver.Drain(watcher));
    }

    [MethodImpl(MethodImplOptions.NoInlining)] // If inlined, the caller could keep the array alive.
    private static WeakReference WeakReferenceToJson(StoreEvent storeEvent) =>
        MemoryMarshal.TryGetArray(storeEvent.ShareClientJson(offsetNs: 0), out var text)
            ? new WeakReference(text.Array)
            : new WeakReference(storeEvent);
}
