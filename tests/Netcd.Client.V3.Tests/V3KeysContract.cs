using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Grpc.Core;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Transactions;
using Netcd.Client.V3.Watching;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Processes;

namespace Netcd.Client.V3.Tests;

/// <summary>Values, ranges, transactions, watches and telemetry of <see cref="INetcdV3Client"/>, against any server.</summary>
public abstract partial class V3KeysContract(SharedV3Server server) : V3ClientOnServer(server)
{
    [Fact]
    public async Task Values_are_text_bytes_or_JSON()
    {
        byte[] binary = [0xff, 0, 0x80];
        var revision = await Client.PutAsync(Prefix + "text", "grün");
        await Client.PutAsync(binary, binary);
        await Client.PutJsonAsync(Prefix + "json", new Account("al", 5), Json.Default.Account);

        Assert.Equal(
            new V3Entry(Prefix + "text", "grün") { CreateRevision = revision, ModRevision = revision, Version = 1 },
            await Client.GetAsync(Prefix + "text"));
        Assert.Equal(binary, (await Client.GetAsync(binary))!.Value.Span.ToArray());
        Assert.Equal("""{"Owner":"al","Balance":5}""", await Client.GetStringAsync(Prefix + "json"));
        Assert.Equal(new Account("al", 5), await Client.GetJsonAsync(Prefix + "json", Json.Default.Account));
        var invalid = await Assert.ThrowsAsync<JsonException>(() => Client.GetJsonAsync(Prefix + "text", Json.Default.Account));
        Assert.Contains(Prefix + "text", invalid.Message, StringComparison.Ordinal);
        Assert.Equal(1, await Client.DeleteAsync(binary));
        Assert.Equal(2, await Client.DeleteAsync(V3KeyRange.Prefix(Prefix)));
        Assert.Null(await Client.GetJsonAsync(Prefix + "json", Json.Default.Account));
    }

    [Fact]
    public async Task A_range_shows_one_revision_while_its_keys_change()
    {
        var all = V3KeyRange.Prefix(Prefix);
        var written = await Client.CommitAsync(new V3Transaction().Then([.. "abcde".Select(name => V3Operation.Put(Prefix + name, "1"))]));

        var seen = "";
        await foreach (var entry in Client.RangeAsync(all, new V3RangeOptions { PageSize = 2 }))
        {
            seen += $"{NameOf(entry)}{entry.Value}";
            await Client.DeleteAsync(Prefix + "d");
            await Client.PutAsync(Prefix + "e", "2");
        }

        var old = await Client.ListAsync(
            V3KeyRange.Between(Prefix + "b", Prefix + "e"), new() { Revision = written.Revision, PageSize = 2, KeysOnly = true });
        Assert.Equal("a1b1c1d1e1", seen);
        Assert.Equal((written.Revision, "bcd"), (old.Revision, string.Concat(old.Entries.Select(entry => NameOf(entry) + entry.Value))));
        Assert.Equal(["a", "b", "c"], (await Client.ListAsync(all, new() { Limit = 3, Serializable = true })).Entries.Select(NameOf));
    }

    [Fact]
    public async Task A_transaction_runs_the_branch_that_its_conditions_select()
    {
        var (key, other) = (Prefix + "key", Prefix + "other");
        var created = await Client.PutAsync(key, "a");
        var changed = await Client.PutAsync(key, "m");
        V3Condition[] holding =
        [
            V3Condition.Exists(key), V3Condition.Exists(V3KeyRange.Prefix(Prefix)), V3Condition.Missing(other),
            V3Condition.ValueIs(key, "m"), V3Condition.ValueIs(key, "b", V3Comparison.Greater), V3Condition.CreateRevisionIs(key, created),
            V3Condition.ModRevisionIs(key, changed), V3Condition.VersionIs(key, 3, V3Comparison.Less),
            V3Condition.LeaseIs(key, 7, V3Comparison.NotEqual),
        ];
        V3Condition[] failing =
        [
            V3Condition.Exists(other), V3Condition.Missing(V3KeyRange.Prefix(Prefix)), V3Condition.ValueIs(other, ""),
            V3Condition.CreateRevisionIs(key, changed), V3Condition.ModRevisionIs(key, created), V3Condition.VersionIs(key, 1),
            V3Condition.LeaseIs(key, 7),
        ];

        foreach (var condition in failing)
        {
            var refused = await Client.CommitAsync(new V3Transaction().If(holding).If(condition).Else(V3Operation.Get(key)));
            Assert.Equal((false, "m"), (refused.Succeeded, refused.Results.Single().Entries.Single().Value.ToString()));
        }

        var result = await Client.CommitAsync(new V3Transaction().If(holding).Then(
            V3Operation.Delete(key), V3Operation.Nested(new V3Transaction().Then(V3Operation.Put(other, "b"), V3Operation.Get(other)))));
        Assert.Equal((true, 1), (result.Succeeded, result.Results[0].Deleted));
        Assert.Equal(result.Revision, result.Results[1].Nested!.Results[1].Entries.Single().ModRevision);
    }

    [Fact]
    public async Task An_update_runs_again_after_a_conflict_and_keeps_the_lease()
    {
        await using var session = await Client.OpenSessionAsync(TimeSpan.FromMinutes(5));
        var (key, seen) = (Prefix + "account", new List<int?>());

        var written = await Client.UpdateJsonAsync(key, Json.Default.Account, account =>
        {
            seen.Add(account?.Balance);
            if (seen.Count < 3)
            {
                Client.PutJsonAsync(key, new Account("al", 10 * seen.Count), Json.Default.Account, session.Id).GetAwaiter().GetResult();
            }

            return new Account("al", (account?.Balance ?? 0) + 1);
        });

        Assert.Equal([null, 10, 20], seen);
        Assert.Equal((21, written), (written.Balance, await Client.GetJsonAsync(key, Json.Default.Account)));
        Assert.Equal(session.Id, (await Client.GetAsync(key))!.LeaseId);
    }

    [Fact]
    public async Task Concurrent_updates_of_several_keys_lose_nothing()
    {
        V3Bytes[] keys = [Prefix + "a", Prefix + "b"];
        var client = Client;

        // Each update reads both keys and writes one, so it must also conflict on the key that it only reads.
        await Task.WhenAll(Enumerable.Range(0, 12).Select(index => client.UpdateManyAsync(
            keys, entries => [V3Operation.Put(keys[index % 2], new byte[entries.Max(entry => entry?.Value.Length ?? 0) + 1])])));

        Assert.Equal(12, (await Client.ListAsync(V3KeyRange.Prefix(Prefix))).Entries.Max(entry => entry.Value.Length));
    }

    [Fact]
    public async Task A_watch_continues_a_listing_with_whole_transactions_and_reports_a_compaction()
    {
        var all = V3KeyRange.Prefix(Prefix);
        await Client.PutAsync(Prefix + "a", "1");
        var listing = await Client.ListAsync(all);
        var moved = await Client.CommitAsync(
            new V3Transaction().Then(V3Operation.Delete(Prefix + "a"), V3Operation.Put(Prefix + "b", "1")));
        var options = new V3WatchOptions { StartRevision = listing.Revision + 1, IncludePrevious = true };
        await using var watch = Client.WatchAsync(all, options, Deadline).GetAsyncEnumerator();

        var (first, second) = (await NextAsync(watch), await NextAsync(watch));

        Assert.Equal((listing.Revision, 0, moved.Revision), (first.Revision, first.Changes.Count, second.Revision));
        Assert.Equal(
            [(V3ChangeKind.Delete, "a", listing.Entries[0]), (V3ChangeKind.Put, "b", null)],
            second.Changes.Select(change => (change.Kind, NameOf(change.Entry), change.Previous)));
        var last = await Client.PutAsync(Prefix + "b", "2");
        await Client.Keys.CompactAsync(new() { Revision = last });
        var gap = await Assert.ThrowsAsync<WatchCanceledException>(() => Client.WatchAsync(all, options, Deadline).CountAsync().AsTask());
        Assert.Equal(last, gap.CompactRevision);
    }

    [Fact]
    public async Task Disposing_the_client_ends_its_watches_and_sessions()
    {
        var session = await Client.OpenSessionAsync(TimeSpan.FromMinutes(5));
        await using var watch = Client.WatchAsync(Prefix, cancellationToken: Deadline).GetAsyncEnumerator();
        await NextAsync(watch);
        var waiting = NextAsync(watch);

        Client.Dispose();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => waiting);
        await UntilCanceledAsync(session.Lost);
        await session.DisposeAsync();
    }

    [Fact]
    public async Task Requests_and_failures_reach_the_log_the_meter_and_the_trace()
    {
        using var relay = new TcpRelay(Server.Port);
        using var log = new RecordingLog();
        using var parent = new Activity("test").Start();
        var (activities, measurements) = (new ConcurrentQueue<Activity>(), new ConcurrentQueue<string>());
        using var tracer = new ActivityListener
        {
            ShouldListenTo = source => source.Name == NetcdV3Telemetry.ActivitySourceName,
            Sample = (ref options) => options.TraceId == parent.TraceId ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
            ActivityStopped = activities.Enqueue,
        };
        ActivitySource.AddActivityListener(tracer);
        using var meter = new MeterListener { InstrumentPublished = (instrument, self) => self.EnableMeasurementEvents(instrument) };
        meter.SetMeasurementEventCallback<long>((instrument, _, _, _) => Record(instrument));
        meter.SetMeasurementEventCallback<double>((instrument, _, _, _) => Record(instrument));
        meter.Start();
        var down = $"127.0.0.1:{FreePorts.Take()}";
        var client = Open(OptionsOf($"http://al:secret@{down}", relay.Url) with { LoggerFactory = log });

        await client.PutAsync(Prefix, "secret");
        await Assert.ThrowsAsync<NetcdV3Exception>(() => client.PutAsync(Prefix, "secret", leaseId: 1));
        await using var watch = client.WatchAsync(Prefix, cancellationToken: Deadline).GetAsyncEnumerator();
        await NextAsync(watch);
        await relay.CutAsync();
        await Client.PutAsync(Prefix, "secret");
        var resumed = NextAsync(watch);
        await Poll.UntilAsync("the relay is reported", () => log.Has($"{relay.Url} failed"));
        relay.Restore();
        await resumed;

        Activity[] own = [.. activities.Where(activity => activity.TraceId == parent.TraceId)]; // Listeners also see other tests.
        Assert.Equal(
            [("Put", null), ("Put", nameof(StatusCode.NotFound)), ("Watch", null), ("Put", null), ("Watch", (object?)null)],
            own.Select(activity => (activity.OperationName, activity.GetTagItem("error.type"))));
        Assert.Equal(new Uri(relay.Url).Port, own[0].GetTagItem("server.port"));
        Assert.Equal(["endpoint.failures", "request.duration", "watch.resumes"], measurements.Distinct().Order());
        Assert.All(
            [$"http://{down} failed", "resumes at revision", $"{relay.Url} responds again"], line => Assert.True(log.Has(line), line));
        Assert.False(log.Has("secret"));

        void Record(Instrument instrument)
        {
            if (instrument.Meter.Name == NetcdV3Telemetry.MeterName && Activity.Current?.TraceId == parent.TraceId)
            {
                measurements.Enqueue(instrument.Name["netcd.client.v3.".Length..]);
            }
        }
    }

    private string NameOf(V3Entry entry) => entry.Key.ToString()[Prefix.Length..];

    private sealed record Account(string Owner, int Balance);

    [JsonSerializable(typeof(Account))]
    private sealed partial class Json : JsonSerializerContext;
}
