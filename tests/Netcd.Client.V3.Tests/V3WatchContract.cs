using Netcd.Client.V3.Contents;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Transactions;
using Netcd.Client.V3.Watching;
using Netcd.TestKit.Processes;

namespace Netcd.Client.V3.Tests;

/// <summary>Watches that share a stream, and the live copy of a prefix, against any server.</summary>
public abstract class V3WatchContract(SharedV3Server server) : V3ClientOnServer(server)
{
    private int _streams;

    [Fact]
    public async Task Many_watches_share_one_stream_and_each_gets_its_own_events()
    {
        var client = OpenCounting(Server.Url);

        await CheckOwnEventsAsync(client, count: 200);

        Assert.Equal(1, _streams);
    }

    /// <summary>etcd's gRPC proxy chooses the IDs itself, and may confirm watches in any order.</summary>
    [Fact]
    [Trait("Tier", "System")]
    public async Task Behind_a_proxy_each_watch_gets_its_own_events()
    {
        using var proxy = new GrpcProxy(Server.Url);
        var client = OpenCounting(proxy.Url);
        await client.GetAsync(Prefix);

        await CheckOwnEventsAsync(client, count: 10);

        Assert.InRange(_streams, 10, 11);
    }

    [Fact]
    public async Task A_reader_that_stops_delays_no_other_and_loses_no_event()
    {
        var (client, all) = (OpenCounting(Server.Url), V3KeyRange.Prefix(Prefix));
        await using var stopped = client.WatchAsync(all, cancellationToken: Deadline).GetAsyncEnumerator();
        await using var running = client.WatchAsync(all, cancellationToken: Deadline).GetAsyncEnumerator();
        await Task.WhenAll(NextAsync(stopped), NextAsync(running));
        var revisions = new List<long>();

        for (var count = 0; count < 24; count++)
        {
            revisions.Add(await Client.PutAsync(Prefix + "large", new byte[300_000]));
            Assert.Equal(revisions[^1], (await NextAsync(running)).Revision);
        }

        var seen = new List<long>();
        while (seen.Count < revisions.Count)
        {
            seen.AddRange((await NextAsync(stopped)).Changes.Select(change => change.Entry.ModRevision));
        }

        Assert.Equal(revisions, seen);
        Assert.Equal(2, _streams);
    }

    [Fact]
    public async Task A_refused_compacted_or_future_watch_does_not_disturb_the_others()
    {
        var client = OpenCounting(Server.Url);
        var old = await Client.PutAsync(Prefix, "1");
        var now = await Client.PutAsync(Prefix, "2");
        await Client.Keys.CompactAsync(new() { Revision = now });
        await using var plain = client.WatchAsync(Prefix, cancellationToken: Deadline).GetAsyncEnumerator();
        await using var future = client.WatchAsync(Prefix, new() { StartRevision = now + 2 }, Deadline).GetAsyncEnumerator();
        var refused = client.Watch(new() { Key = V3KeyRange.Of("b").Key, RangeEnd = V3KeyRange.Of("a").Key }).CountAsync(Deadline).AsTask();
        var compacted = client.WatchAsync(Prefix, new() { StartRevision = old }, Deadline).CountAsync().AsTask();
        var emptied = client.WatchAsync(Prefix, new() { StartRevision = now + 9, ContinuesRead = true }, Deadline).CountAsync().AsTask();
        await Task.WhenAll(NextAsync(plain), NextAsync(future));

        Assert.Equal(0, (await Assert.ThrowsAsync<WatchCanceledException>(() => refused)).CompactRevision);
        Assert.Equal(now, (await Assert.ThrowsAsync<WatchCanceledException>(() => compacted)).CompactRevision);
        Assert.Contains("restored", (await Assert.ThrowsAsync<WatchCanceledException>(() => emptied)).Message, StringComparison.Ordinal);
        await Client.PutAsync(Prefix, "3");
        await Client.PutAsync(Prefix, "4");

        Assert.Equal("3", (await NextAsync(plain)).Changes[0].Entry.Value);
        Assert.Equal("4", (await NextAsync(future)).Changes[0].Entry.Value);
    }

    [Fact]
    public async Task A_watch_from_the_next_revision_does_not_hold_up_the_progress_of_another()
    {
        var client = Open(OptionsOf(Server.Url) with { Time = Clock, HealthCheckInterval = Timeout.InfiniteTimeSpan });
        var asking = client.Watch(new() { Key = V3KeyRange.Of(Prefix).Key });
        await using var responses = asking.GetAsyncEnumerator(Deadline);
        await NextAsync(responses);
        var revision = await Client.PutAsync(Prefix + "next", "1");
        await using var next = client.WatchAsync(Prefix + "next", new() { StartRevision = revision + 1 }, Deadline).GetAsyncEnumerator();
        await NextAsync(next);

        await asking.RequestProgressAsync();
        var progress = NextAsync(responses);
        await Poll.UntilAsync("progress is reported", () =>
        {
            Clock.Advance(TimeSpan.FromSeconds(1));
            return progress.IsCompleted;
        });
        await Client.PutAsync(Prefix + "next", "2");

        Assert.Equal(revision, (await progress).Header.Revision);
        Assert.Equal("2", Assert.Single((await NextAsync(next)).Changes).Entry.Value);
    }

    [Fact]
    public async Task A_stream_that_never_responds_is_opened_again()
    {
        var client = Open(OptionsOf(Server.Url) with
        {
            Time = Clock,
            HealthCheckInterval = Timeout.InfiniteTimeSpan,
            Wrap = next => new FirstWatchStaller(next),
        });
        await using var watch = client.WatchAsync(Prefix, cancellationToken: Deadline).GetAsyncEnumerator();

        var created = NextAsync(watch);

        await Poll.UntilAsync("the watch is established", () =>
        {
            Clock.Advance(TimeSpan.FromMilliseconds(100));
            return created.IsCompleted;
        });
        Assert.Empty((await created).Changes);
    }

    [Fact]
    public async Task A_negative_start_revision_fails_the_enumeration_and_not_the_call()
    {
        var watch = Client.WatchAsync(Prefix, new() { StartRevision = -1 }, Deadline);

        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => watch.CountAsync().AsTask());
    }

    [Fact]
    public async Task A_live_copy_shows_whole_transactions_and_outlasts_a_compaction()
    {
        using var relay = new TcpRelay(Server.Port);
        await Client.PutAsync(Prefix + "b", "1");
        var view = Open(OptionsOf(relay.Url)).WithNamespace(Prefix);
        await using var contents = PrefixContent.WatchAsync(view, prefix: "", Deadline).GetAsyncEnumerator();
        var first = await NextAsync(contents);

        var moved = await Client.CommitAsync(new V3Transaction().Then(
            V3Operation.Delete(Prefix + "b"), V3Operation.Put(Prefix + "c", "2"), V3Operation.Put(Prefix + "a", "3")));
        var second = await NextAsync(contents);
        await relay.CutAsync();
        var stale = await NextAsync(contents);
        await Client.DeleteAsync(Prefix + "c");
        await Client.Keys.CompactAsync(new() { Revision = await Client.PutAsync(Prefix + "d", "4") });
        relay.Restore();
        var third = await NextAsync(contents);

        Assert.Equal(
            ["current b=1: b >1", "current a=3 c=2: b 1>, c >2, a >3", "stale a=3 c=2: ", "current a=3 d=4: c 2>, d >4"],
            ((PrefixContent[])[first, second, stale, third]).Select(Describe));
        Assert.Equal((moved.Revision, moved.Revision), (second.Revision, stale.Revision));
    }

    [Theory]
    [InlineData("other", "current a=1: ")]
    [InlineData("app/a", "current a=2: a 1>2")]
    public async Task A_live_copy_is_current_again_only_with_the_changes_that_it_has_missed(string written, string expected)
    {
        using var relay = new TcpRelay(Server.Port);
        await Client.PutAsync(Prefix + "app/a", "1");
        var view = Open(OptionsOf(relay.Url)).WithNamespace(Prefix + "app/");
        await using var contents = PrefixContent.WatchAsync(view, prefix: "", Deadline).GetAsyncEnumerator();
        await NextAsync(contents);

        await relay.CutAsync();
        Assert.Equal("stale a=1: ", Describe(await NextAsync(contents)));
        await Client.PutAsync(Prefix + written, "2");
        relay.Restore();

        Assert.Equal(expected, Describe(await NextAsync(contents)));
    }

    private static string Describe(PrefixContent content) =>
        $"{(content.IsCurrent ? "current" : "stale")} {string.Join(' ', content.Entries.Values.Select(one => $"{one.Key}={one.Value}"))}: "
        + string.Join(", ", content.Changes.Select(change => $"{change.Entry.Key} {change.Previous?.Value}>{change.Entry.Value}"));

    /// <summary>Starts the watches at once, ends every second one, and writes to the others.</summary>
    private async Task CheckOwnEventsAsync(NetcdV3Client client, int count)
    {
        var start = new V3WatchOptions { StartRevision = await Client.PutAsync(Prefix, "") + 1 };
        var watches = Enumerable.Range(0, count).Select(n => client.WatchAsync($"{Prefix}{n}", start, Deadline).GetAsyncEnumerator())
            .ToArray();
        await Task.WhenAll(watches.Select(NextAsync));
        var kept = Enumerable.Range(0, count / 2).Select(half => 2 * half).ToArray();
        await Task.WhenAll(kept.Select(n => watches[n + 1].DisposeAsync().AsTask()));

        await Client.CommitAsync(new V3Transaction().Then([.. kept.Select(n => V3Operation.Put($"{Prefix}{n}", $"{n}"))]));

        foreach (var n in kept)
        {
            Assert.Equal($"{n}", Assert.Single((await NextAsync(watches[n])).Changes).Entry.Value);
            await watches[n].DisposeAsync();
        }
    }

    /// <summary>On a busy machine, a health check could move the watches to a new stream.</summary>
    private NetcdV3Client OpenCounting(string url) => Open(OptionsOf(url) with
    {
        HealthCheckInterval = Timeout.InfiniteTimeSpan,
        Wrap = next => new InterceptingHandler(next, "Watch/Watch", () => Interlocked.Increment(ref _streams) < 0),
    });

    private sealed class FirstWatchStaller(HttpMessageHandler next) : DelegatingHandler(next)
    {
        private readonly TaskCompletionSource<HttpResponseMessage> _never = new();
        private int _watches;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.AbsolutePath.EndsWith("/Watch", StringComparison.Ordinal) && Interlocked.Increment(ref _watches) == 1
                ? _never.Task.WaitAsync(cancellationToken)
                : base.SendAsync(request, cancellationToken);
    }
}
