using System.Threading.Channels;
using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Watching;
using Netcd.Server.Options;
using Netcd.Server.Tests;
using Netcd.Simulation.Clients.V3;
using Netcd.TestKit.Files;
using KeyRange = Netcd.Mvcc.Requests.KeyRange;

namespace Netcd.Api.V3.Tests.Watching;

/// <summary>The watch stream pauses after each response, so a test controls what is written between two responses.</summary>
public sealed class WatchStreamTests : IAsyncLifetime
{
    private const int ResponsesMax = 200;

    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(20);

    private readonly Channel<WatchRequest> _requests = Channel.CreateUnbounded<WatchRequest>();
    private RunningMember _running = null!; // Started before each test.
    private InProcessV3Api _calls = null!;

    public async ValueTask InitializeAsync()
    {
        _running = await RunningMember.StartAsync(
            new MemoryFileSystem(), new MemberOptions { Name = "default", DataDirectory = "/data", ServesV3 = true });
        _calls = new InProcessV3Api(_running.Member);
    }

    public async ValueTask DisposeAsync() => await _running.DisposeAsync();

    /// <summary>Progress is reported only when no watch is behind, so a progress response shows that the watch has caught up.</summary>
    [Fact]
    public async Task A_watch_far_behind_catches_up_without_gaps_during_continuous_writes()
    {
        await PutAsync("a", count: 30);
        Create(new WatchCreateRequest { Key = Text("a"), WatchId = 1, StartRevision = 2 });
        Create(new WatchCreateRequest { Key = Text("a"), WatchId = 2 });
        RequestProgress();

        // Each live event triggers a put, so each round adds more revisions than one history read returns.
        var responses = await ReadUntilAsync(IsProgress, response => PutAsync(
            "a", response.WatchId != 2 ? 0 : response.Created ? InProcessV3Api.Options.WatchBatchRevisionsMax + 1 : 1));

        var received = RevisionsOf(responses, id: 1);
        Assert.Equal(Enumerable.Range(2, received.Length).Select(static revision => (long)revision), received);
        Assert.True(IsProgress(responses[^1]));
        Assert.Equal(responses[^1].Header.Revision, received[^1]);
        Assert.Equal(received[^1], RevisionsOf(responses, id: 2)[^1]);
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(30, false)] // Overflows its queue.
    public async Task A_slow_stream_misses_no_events(int puts, bool compacts)
    {
        Create(new WatchCreateRequest { Key = Text("quiet"), WatchId = 1 });
        Create(new WatchCreateRequest { Key = Text("a"), WatchId = 2 });
        RequestProgress();

        var responses = await ReadUntilAsync(IsProgress, async response =>
        {
            if (response is { Created: true, WatchId: 2 })
            {
                await PutAsync("a", puts);
                await PutAsync("other", count: 30);
                await _calls.CompactAsync(new CompactionRequest { Revision = compacts ? puts + 30 : 1 }, CancellationToken.None);
            }
        });

        Assert.DoesNotContain(responses, static response => response.Canceled);
        Assert.Equal(Enumerable.Range(2, puts).Select(static revision => (long)revision), RevisionsOf(responses, id: 2));
    }

    [Fact]
    public async Task A_compaction_after_an_overflow_ends_only_the_watches_that_have_missed_compacted_events()
    {
        Create(new WatchCreateRequest { Key = Text("quiet"), WatchId = 1 });
        Create(new WatchCreateRequest { Key = Text("late"), WatchId = 2 });
        Create(new WatchCreateRequest { Key = Text("busy"), WatchId = 3 });
        RequestProgress();

        var responses = await ReadUntilAsync(IsProgress, async response =>
        {
            if (response is { Created: true, WatchId: 3 })
            {
                await PutAsync("busy", count: 30);
                await CompactAsync();
                await PutAsync("late", count: 2);
            }
        });

        Assert.Equal([3], responses.Where(static response => response.Canceled).Select(static response => response.WatchId));
        Assert.Equal([32, 33], RevisionsOf(responses, id: 2));
    }

    [Fact]
    public async Task An_idle_watch_gets_progress_notifications_during_continuous_writes()
    {
        Create(new WatchCreateRequest { Key = Text("busy"), WatchId = 1 });
        Create(new WatchCreateRequest { Key = Text("quiet"), WatchId = 2, ProgressNotify = true });

        var responses = await ReadUntilAsync(IsProgress, async response =>
        {
            await PutAsync("busy", count: 1);
            if (response is { Created: true, WatchId: 2 })
            {
                _running.Clock.Advance(InProcessV3Api.Options.ProgressInterval);
                await _running.Member.DrainInboxAsync();
            }
        });

        Assert.Equal(2, responses[^1].WatchId);
    }

    [Fact]
    public async Task No_progress_is_reported_before_the_start_revision_of_a_watch()
    {
        await PutAsync("a", count: 1);
        Create(new WatchCreateRequest { Key = Text("later"), WatchId = 1, StartRevision = 100, ProgressNotify = true });
        Create(new WatchCreateRequest { Key = Text("quiet"), WatchId = 2, ProgressNotify = true });
        RequestProgress();

        var responses = await ReadUntilAsync(IsProgress, async _ =>
        {
            _running.Clock.Advance(InProcessV3Api.Options.ProgressInterval);
            await _running.Member.DrainInboxAsync();
        });

        Assert.Equal(2, responses[^1].WatchId);
    }

    [Fact]
    public async Task A_live_watch_does_not_wait_until_all_others_have_read_their_history()
    {
        await PutAsync("a", count: 1);
        Create(new WatchCreateRequest { Key = Text("live"), WatchId = 9 });
        for (var id = 1; id <= 5; id++)
        {
            Create(new WatchCreateRequest { Key = Text("a"), WatchId = id, StartRevision = 2 });
        }

        RequestProgress();

        var responses = await ReadUntilAsync(
            IsProgress, response => PutAsync("live", count: response is { Created: false, WatchId: 1 } ? 1 : 0));

        Assert.Equal(
            [1, 2, 9, 3, 4, 5], responses.Where(static response => response.Events.Count > 0).Select(static response => response.WatchId));
    }

    [Fact]
    public async Task Progress_is_reported_even_if_the_queue_keeps_overflowing()
    {
        for (var id = 1; id <= 5; id++)
        {
            Create(new WatchCreateRequest { Key = Text($"{id}"), WatchId = id });
        }

        RequestProgress();
        var large = new PutRequest { Key = Text("1"), Value = ByteString.CopyFrom(new byte[InProcessV3Api.Options.WatchQueueBytesMax]) };

        var responses = await ReadUntilAsync(
            IsProgress,
            response => Task.WhenAll(
                Enumerable.Repeat(large, response.WatchId == 1 ? 2 : 0).Select(put => _calls.PutAsync(put, CancellationToken.None))));

        Assert.True(IsProgress(responses[^1]));
        Assert.Equal(RevisionsOf(responses, id: 1)[^1], responses[^1].Header.Revision);
    }

    [Fact]
    public async Task Watches_over_the_limit_are_rejected_and_canceling_one_does_not_affect_others()
    {
        for (var id = 1; id <= InProcessV3Api.Options.WatchesPerStreamMax + 1; id++)
        {
            Create(new WatchCreateRequest { Key = Text("a"), RangeEnd = Text(id % 2 == 0 ? "b" : ""), WatchId = id });
        }

        foreach (var id in (int[])[1, 2, 7, 8])
        {
            _requests.Writer.TryWrite(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = id } });
        }

        Create(new WatchCreateRequest { Key = Text("a"), WatchId = 10 });
        RequestProgress();

        var responses = await ReadUntilAsync(
            IsProgress, response => PutAsync("a", count: response is { Created: true, WatchId: 10 } ? 1 : 0));

        Assert.Single(responses, static response => response.CancelReason == "mvcc: too many watchers on the WatchStream (limit 8)");
        Assert.Equal([3, 4, 5, 6, 10],
            responses.Where(static response => response.Events.Count > 0).Select(static response => response.WatchId).Order());
    }

    [Theory]
    [InlineData(false, "2 1 2 1 2")] // The history is read in threes.
    [InlineData(true, "1 1 1 1 1 1 1 1")]
    public async Task Past_events_come_in_responses_that_a_default_client_accepts(bool withPrevious, string eventCounts)
    {
        var large = new PutRequest { Key = Text("a"), Value = ByteString.CopyFrom(new byte[1_500_000]) };
        for (var i = 0; i < 9; i++)
        {
            await _calls.PutAsync(large, CancellationToken.None);
        }

        Create(new WatchCreateRequest { Key = Text("a"), WatchId = 1, StartRevision = 3, PrevKv = withPrevious });
        RequestProgress();

        var responses = await ReadUntilAsync(IsProgress, static _ => Task.CompletedTask);

        Assert.Equal([3, 4, 5, 6, 7, 8, 9, 10], RevisionsOf(responses, id: 1));
        Assert.Equal(eventCounts, string.Join(' ', responses.Select(static response => response.Events.Count).Where(static n => n > 0)));
        Assert.All(responses, static response => Assert.True(response.CalculateSize() < 4 << 20 && !response.Fragment));
    }

    [Fact]
    public async Task The_events_of_one_revision_stay_together_however_large_they_are()
    {
        for (var i = 0; i < 5; i++)
        {
            var large = new PutRequest { Key = Text($"a{i}"), Value = ByteString.CopyFrom(new byte[1 << 20]) };
            await _calls.PutAsync(large, CancellationToken.None);
        }

        await _calls.DeleteRangeAsync(new DeleteRangeRequest { Key = Text("a"), RangeEnd = Text("b") }, CancellationToken.None);
        await PutAsync("a", count: 1);
        Create(new WatchCreateRequest { Key = Text("a"), RangeEnd = Text("b"), WatchId = 1, StartRevision = 6, PrevKv = true });
        RequestProgress();

        var responses = await ReadUntilAsync(IsProgress, static _ => Task.CompletedTask);

        Assert.Equal([1, 5, 1], responses.Select(static response => response.Events.Count).Where(static count => count > 0));
    }

    [Fact]
    public async Task Up_to_date_watches_get_their_part_of_a_large_deletion_through_a_compaction()
    {
        var keys = await FillAsync("k", count: 1500);
        Create(new WatchCreateRequest { Key = Text("k"), RangeEnd = Text("l"), WatchId = 1 });
        Create(new WatchCreateRequest { Key = Text("a"), RangeEnd = Text("\0"), WatchId = 2 }); // From here on, the encoding is shared.
        Create(new WatchCreateRequest { Key = Text("k0100"), RangeEnd = Text("k1200"), WatchId = 3 });
        Create(new WatchCreateRequest { Key = Text("k0007"), WatchId = 4, PrevKv = true });
        Create(new WatchCreateRequest { Key = Text("k"), RangeEnd = Text("m"), WatchId = 5, PrevKv = true });
        Create(new() { Key = Text("k"), RangeEnd = Text("l"), Filters = { WatchCreateRequest.Types.FilterType.Nodelete } });
        Create(new WatchCreateRequest { Key = Text("k0007x"), WatchId = 7 });
        RequestProgress();

        var responses = await ReadUntilAsync(IsProgress, async response =>
        {
            if (response is { Created: true, WatchId: 7 })
            {
                await _calls.DeleteRangeAsync(new DeleteRangeRequest { Key = Text("k"), RangeEnd = Text("l") }, CancellationToken.None);
                await PutAsync("0", count: 1);
                await CompactAsync();
            }
        });

        Assert.DoesNotContain(responses, static response => response.Canceled);
        Assert.Equal(
            [[], keys, keys, keys[100..1200], [keys[7]], keys, []], ((int[])[0, 1, 2, 3, 4, 5, 7]).Select(id => KeysOf(responses, id)));
        Assert.All(responses, static response => Assert.All(response.Events, deleted => Assert.Equal(
            (Event.Types.EventType.Delete, response.Header.Revision, response.WatchId is 4 or 5 ? deleted.Kv.Key : null),
            (deleted.Type, deleted.Kv.ModRevision, deleted.PrevKv?.Value))));
    }

    [Fact]
    public async Task A_watch_gets_its_scattered_events_of_a_transaction_in_order()
    {
        Create(new WatchCreateRequest { Key = Text("a"), RangeEnd = Text("b"), WatchId = 1 });
        Create(new WatchCreateRequest { Key = Text("b"), RangeEnd = Text("c"), WatchId = 2 });
        RequestProgress();

        var responses = await ReadUntilAsync(
            IsProgress,
            response => response is { Created: true, WatchId: 2 }
                ? PutTogetherAsync(["a3", "a1", "b2", "b1", "a2", "a0"])
                : Task.CompletedTask);

        Assert.Equal(["a3", "a1", "a2", "a0"], KeysOf(responses, id: 1));
        Assert.Equal(["b2", "b1"], KeysOf(responses, id: 2));
    }

    [Fact]
    public async Task Watches_of_one_range_share_a_long_read_until_a_compaction_or_for_a_few_seconds()
    {
        var history = _calls.History = new WatchHistoryReader(_running.Member.V3.Store, InProcessV3Api.Options, _running.Clock);
        var keys = await FillAsync("k", count: 300); // Revisions 2 to 4.

        Assert.Equal(keys, await ResumeAsync(start: 2));
        Assert.Equal(keys, await ResumeAsync(start: 2));
        Assert.Equal(keys[100..], await ResumeAsync(start: 3));
        Assert.Equal(1, history.LongReads);

        _running.Clock.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(keys, await ResumeAsync(start: 2));
        Assert.Equal(2, history.LongReads);

        await CompactAsync();
        Assert.Empty(await ResumeAsync(start: 3));

        async Task<string[]> ResumeAsync(long start)
        {
            Create(new WatchCreateRequest { Key = Text("k"), RangeEnd = Text("l"), WatchId = 1, StartRevision = start });
            RequestProgress();
            return KeysOf(await ReadUntilAsync(IsProgress, static _ => Task.CompletedTask), id: 1);
        }
    }

    [Fact]
    public async Task Watches_of_two_ranges_that_resume_together_take_one_long_read_for_each_range()
    {
        var history = new WatchHistoryReader(_running.Member.V3.Store, InProcessV3Api.Options, _running.Clock);
        string[][] keys = [await FillAsync("k", count: 300), await FillAsync("m", count: 300)];
        KeyRange[] ranges = [new("k"u8.ToArray(), "l"u8.ToArray()), new("m"u8.ToArray(), "n"u8.ToArray())];
        using var values = _running.Member.V3.Store.PinValues();

        var batches = await Task.WhenAll(Enumerable.Range(0, 40).Select(id =>
            history.ReadAsync(
                new V3Watch(id, ranges[id % 2], new WatchCreateRequest()) { NextRevision = 2, Owner = new(Requester: default, User: null) },
                CancellationToken.None)));

        Assert.All(batches, (batch, id) => Assert.Equal(
            keys[id % 2], batch!.Changes.Select(static change => ByteString.CopyFrom(change.Record.Key).ToStringUtf8())));
        Assert.Equal(2, history.LongReads);
    }

    [Theory]
    [InlineData(0, false)] // The backlog is still queued.
    [InlineData(1, false)] // It is being sent.
    [InlineData(0, true)]
    [InlineData(1, true)]
    public async Task A_dropped_backlog_comes_from_the_history_and_spares_the_other_watches(int eventsBefore, bool isCompacted)
    {
        Create(new WatchCreateRequest { Key = Text("quiet"), WatchId = 1 });
        Create(new WatchCreateRequest { Key = Text("a"), WatchId = 2 });
        RequestProgress();
        var events = 0;

        var responses = await ReadUntilAsync(IsProgress, async response =>
        {
            await PutAsync("a", count: response is { Created: true, WatchId: 2 } ? 4 : 0);
            events += response.Events.Count;
            if (response is { WatchId: 2, Canceled: false } && events == eventsBefore)
            {
                Assert.NotEqual(0, _running.Member.V3.Store.DropBacklogs(bytesMin: 1));
                await (isCompacted ? CompactAsync() : Task.CompletedTask);
            }
        });

        long[] all = [2, 3, 4, 5];
        Assert.Equal(isCompacted ? all[..eventsBefore] : all, RevisionsOf(responses, id: 2));
        Assert.Equal(isCompacted ? [2] : [], responses.Where(static one => one.CompactRevision == 5).Select(static one => one.WatchId));
    }

    [Fact]
    public async Task The_store_sees_the_progress_of_a_stream_that_pins_the_history()
    {
        await PutAsync("a", count: 4);
        Create(new WatchCreateRequest { Key = Text("a"), StartRevision = 2 });
        RequestProgress();
        var store = (Mvcc.MvccStore)_running.Member.V3.Store;
        List<long?> progress = [];

        await ReadUntilAsync(IsProgress, _ =>
        {
            progress.Add(store.MeasureWatchProgress(store.ClosePins()));
            return Task.CompletedTask;
        });

        Assert.True(progress is [0, > 0 and var first, var second] && second > first, string.Join(", ", progress));
    }

    private static string[] KeysOf(List<WatchResponse> responses, long id) =>
        [.. responses.Where(response => response.WatchId == id).SelectMany(static response => response.Events).Select(
            static watchEvent => watchEvent.Kv.Key.ToStringUtf8())];

    private static bool IsProgress(WatchResponse response) => response is { Created: false, Canceled: false, Events.Count: 0 };

    private static long[] RevisionsOf(List<WatchResponse> responses, long id) =>
        [.. responses.Where(response => response.WatchId == id).SelectMany(static response => response.Events).Select(
            static watchEvent => watchEvent.Kv.ModRevision)];

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    private void Create(WatchCreateRequest request) => _requests.Writer.TryWrite(new WatchRequest { CreateRequest = request });

    private void RequestProgress() => _requests.Writer.TryWrite(new WatchRequest { ProgressRequest = new WatchProgressRequest() });

    /// <summary>Puts a hundred keys in each revision.</summary>
    private async Task<string[]> FillAsync(string prefix, int count)
    {
        string[] keys = [.. Enumerable.Range(0, count).Select(i => $"{prefix}{i:d4}")];
        foreach (var chunk in keys.Chunk(100))
        {
            await PutTogetherAsync(chunk);
        }

        return keys;
    }

    /// <summary>Each key is also its value.</summary>
    private Task<TxnResponse> PutTogetherAsync(string[] keys) => _calls.TxnAsync(
        new() { Success = { keys.Select(static key => new RequestOp { RequestPut = new() { Key = Text(key), Value = Text(key) } }) } },
        CancellationToken.None);

    private Task<CompactionResponse> CompactAsync() =>
        _calls.CompactAsync(new CompactionRequest { Revision = _running.Member.V3.Store.CurrentRevision }, CancellationToken.None);

    private async Task PutAsync(string key, int count)
    {
        for (var i = 0; i < count; i++)
        {
            await _calls.PutAsync(new PutRequest { Key = Text(key) }, CancellationToken.None);
        }
    }

    private async Task<List<WatchResponse>> ReadUntilAsync(Func<WatchResponse, bool> isLast, Func<WatchResponse, Task> afterEachAsync)
    {
        var responses = new List<WatchResponse>();
        var stream = _calls.Watch(response =>
        {
            responses.Add(response);
            return isLast(response) || responses.Count == ResponsesMax ? throw new EndOfStreamException() : afterEachAsync(response);
        });
        await Assert.ThrowsAsync<EndOfStreamException>(
            () => stream.RunAsync(_requests.Reader, CancellationToken.None).WaitAsync(TestTimeout));
        return responses;
    }
}
