using Netcd.Store.V2.Watching;

namespace Netcd.Store.V2.Tests.Watching;

/// <summary>Tests the queue between the store and a watcher's reader.</summary>
public class WatcherTests
{
    private readonly StoreDriver _store = new();

    public WatcherTests() => _store.Store.LimitHistory(bytesMax: V2Watcher.QueueEventsMin * 1024);

    [Fact]
    public void A_watcher_that_is_up_to_date_survives_a_bulk_expiry()
    {
        const int Keys = 20_000;
        var store = new StoreDriver();
        for (var i = 0; i < Keys; i++)
        {
            store.Set($"/d/{i:d5}", "1", ttlSeconds: 1);
        }

        using var all = store.Watch("/d", recursive: true, stream: true, sinceIndex: 0);
        using var directory = store.Watch("/d", recursive: false, stream: true, sinceIndex: 0);
        store.NowNs += StoreDriver.Second;
        store.Expire();
        store.DeleteDirectory("/d");

        var deletion = $"{(2 * Keys) + 1} delete /1/d";
        Assert.Equal([.. Enumerable.Range(0, Keys).Select(i => $"{Keys + i + 1} expire /1/d/{i:d5}"), deletion], StoreDriver.Drain(all));
        Assert.Equal([deletion], StoreDriver.Drain(directory));
    }

    [Fact]
    public void Stalled_watchers_of_many_paths_share_one_limit()
    {
        var store = new StoreDriver();
        store.Store.LimitHistory(bytesMax: 1 << 20);
        using var stalled = store.Watch("/stalled", recursive: false, stream: true, sinceIndex: 0);
        using var brief = store.Watch("/brief", recursive: false, stream: true, sinceIndex: 0);
        Write("/brief", V2Watcher.QueueEventsMin);
        Write("/stalled", V2Watcher.QueueEventsMin + 1);
        Assert.False(stalled.Overflowed);

        Write("/other", count: 1024);

        Assert.Equal((true, false), (stalled.Overflowed, brief.Overflowed));

        void Write(string key, int count) => Array.ForEach(new int[count], _ => store.Set(key, "1"));
    }

    [Fact]
    public void A_burst_costs_no_memory_for_each_watcher()
    {
        var (one, thousand) = (MeasureBytes(watchers: 1), MeasureBytes(watchers: 1000));

        Assert.InRange(thousand - one, long.MinValue, 100_000);

        static long MeasureBytes(int watchers)
        {
            var store = new StoreDriver();
            var all = Enumerable.Range(0, watchers).Select(_ => store.Watch("/k", recursive: false, stream: true, sinceIndex: 0)).ToList();
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var i = 0; i < 1000; i++)
            {
                store.Set("/k", "1");
            }

            var bytes = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.DoesNotContain(all, static watcher => watcher.Overflowed);
            return bytes;
        }
    }

    [Fact]
    public async Task A_waiting_reader_gets_the_next_event()
    {
        using var watcher = Stream();
        for (var i = 1; i <= 3; i++)
        {
            var next = watcher.NextAsync(CancellationToken.None);
            Assert.False(next.IsCompleted);
            _store.Set("/k", "1");
            Assert.Equal((ulong)i, (await next)?.Index);
        }
    }

    [Fact]
    public void An_overflow_closes_the_watch_after_the_queued_events()
    {
        using var watcher = Stream();
        for (var i = 0; i < V2Watcher.QueueEventsMin; i++)
        {
            _store.Set("/k", "1");
        }

        Assert.False(watcher.Overflowed);
        Assert.Equal(1, _store.Store.Statistics.Watchers);
        _store.Set("/k", "1");
        _store.Set("/k", "1");

        Assert.True(watcher.Overflowed);
        Assert.Equal(0, _store.Store.Statistics.Watchers);
        Assert.Equal(
            [.. Enumerable.Range(1, V2Watcher.QueueEventsMin).Select(i => $"{i} set /1/k"), null], StoreDriver.Drain(watcher));
    }

    [Fact]
    public void A_queue_holds_no_more_than_32_MiB_but_always_one_event()
    {
        using var watcher = Stream();
        var value = new string('v', V2Watcher.QueueBytesMax / 4);
        for (var i = 0; i < 2; i++)
        {
            _store.Set("/k", value); // An event also holds the previous value.
        }

        Assert.False(watcher.Overflowed);
        Assert.Equal(2, StoreDriver.Drain(watcher).Count);
        _store.Set("/k", value + value + value + value);
        Assert.False(watcher.Overflowed);
        _store.Set("/k", "1");

        Assert.True(watcher.Overflowed);
        Assert.Equal(2, StoreDriver.Drain(watcher).Count); // The large event and the end marker.
    }

    [Fact]
    public async Task Disposing_drops_the_queued_events()
    {
        _store.Set("/k", "1");
        var watcher = _store.Watch("/k", recursive: false, stream: true, sinceIndex: 1);
        _store.Set("/k", "2");
        watcher.Dispose();

        Assert.Null(await watcher.NextAsync(CancellationToken.None));
    }

    [Fact]
    public void A_slow_reader_does_not_affect_other_readers()
    {
        using var slow = Stream();
        using var quick = Stream();
        List<string?> received = [];
        for (var i = 0; i < 3 * V2Watcher.QueueEventsMin; i++)
        {
            _store.Set("/k", "1");
            received.AddRange(StoreDriver.Drain(quick));
        }

        Assert.True(slow.Overflowed);
        Assert.False(quick.Overflowed);
        Assert.Equal(3 * V2Watcher.QueueEventsMin, received.Count);
    }

    [Fact]
    public void A_queue_that_is_read_in_time_never_overflows()
    {
        using var watcher = Stream();
        for (var round = 0; round < 5; round++)
        {
            for (var i = 0; i < V2Watcher.QueueEventsMin; i++)
            {
                _store.Set("/k", "1");
            }

            Assert.Equal(V2Watcher.QueueEventsMin, StoreDriver.Drain(watcher).Count);
        }

        Assert.False(watcher.Overflowed);
    }

    [Fact]
    public async Task Disposing_completes_a_pending_read()
    {
        var watcher = Stream();
        var next = watcher.NextAsync(CancellationToken.None);
        watcher.Dispose();

        Assert.Null(await next);
        Assert.Null(await watcher.NextAsync(CancellationToken.None));
        Assert.False(watcher.Overflowed);
        _store.Set("/k", "1");
        Assert.Null(await watcher.NextAsync(CancellationToken.None));
    }

    [Fact]
    public async Task Canceling_a_read_does_not_close_the_watch()
    {
        using var watcher = Stream();
        using var cancellation = new CancellationTokenSource();
        var next = watcher.NextAsync(cancellation.Token);
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await next);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await watcher.NextAsync(cancellation.Token));

        _store.Set("/k", "1");

        Assert.Equal(1ul, (await watcher.NextAsync(CancellationToken.None))?.Index);
    }

    [Fact]
    public void A_reader_on_another_thread_sees_each_event_once_and_in_order()
    {
        const ulong Last = 20_000;
        using var watcher = Stream();
        using var mayWrite = new SemaphoreSlim(V2Watcher.QueueEventsMin); // So that the queue never overflows.
        List<ulong> seen = [];
        var reader = new Thread(() => ReadAsync().GetAwaiter().GetResult());
        reader.Start();
        for (ulong i = 0; i < Last; i++)
        {
            mayWrite.Wait();
            _store.Set("/k", "1");
        }

        reader.Join();
        Assert.Equal(Enumerable.Range(1, (int)Last).Select(i => (ulong)i), seen);

        async Task ReadAsync()
        {
            while (seen.Count < (int)Last)
            {
                seen.Add((await watcher.NextAsync(CancellationToken.None))!.Index); // Null only after an overflow.
                mayWrite.Release();
            }
        }
    }

    [Fact]
    public async Task A_watch_that_begins_during_writes_misses_nothing_after_its_start()
    {
        const ulong Last = 5_000;
        _store.Store.LimitHistory(long.MaxValue);
        var writer = new Thread(() =>
        {
            for (ulong i = 0; i < Last; i++)
            {
                _store.Set("/k", "1");
            }
        });
        writer.Start();
        ulong start;
        do
        {
            using var watcher = Stream();
            start = watcher.StartIndex;
            if (start < Last)
            {
                Assert.Equal(start + 1, (await watcher.NextAsync(CancellationToken.None))?.Index);
            }
        }
        while (start < Last);
        writer.Join();
        Assert.Equal(0, _store.Store.Statistics.Watchers);
    }

    private V2Watcher Stream() => _store.Watch("/k", recursive: false, stream: true, sinceIndex: 0);
}
