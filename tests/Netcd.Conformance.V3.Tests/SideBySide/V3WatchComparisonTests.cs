using System.Text.RegularExpressions;
using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.SideBySide;

/// <summary>Runs the same watches and writes against a real etcd and netcd.</summary>
public sealed partial class V3WatchComparisonTests
{
    private const string FastProgressFlag = "--experimental-watch-progress-notify-interval=100ms";
    private const int LongValueBytes = 380_000; // Eleven make three fragments, and stay below the 4 MiB at which only netcd splits.

    [Fact]
    public async Task Both_send_the_same_watch_responses()
    {
        using var directory = new TemporaryDirectory();
        using var etcd = await V3Server.StartEtcdAsync(directory.Child("etcd"), FastProgressFlag);
        using var netcd = await V3Server.StartNetcdAsync(directory.Child("netcd"), snapshotCount: 100, FastProgressFlag);

        var expected = await RunScriptAsync(etcd);
        var actual = await RunScriptAsync(netcd);

        Assert.Equal(expected, actual);
        Assert.Equal(2, actual.Count(static response => response.Contains("\"fragment\": true", StringComparison.Ordinal)));
        var coverage = new RequestCoverage();
        Array.ForEach(OtherWatches, coverage.Record);
        // Covered by the script itself.
        coverage.Record(new WatchCreateRequest { Filters = { WatchCreateRequest.Types.FilterType.Noput }, PrevKv = true });
        Assert.Empty(coverage.Missing([WatchCreateRequest.Descriptor]));
    }

    /// <summary>Matches etcd, but runs only against netcd: etcd can miss the first change, which would make a comparison flaky.</summary>
    [Fact]
    public async Task A_watch_from_revision_minus_one_receives_no_history()
    {
        using var directory = new TemporaryDirectory();
        using var server = await V3Server.StartNetcdAsync(directory.Child("data"), snapshotCount: 100);
        await server.CallAsync(Put("a", "1"));
        using var watch = server.Watch();

        await watch.CreateAsync(new WatchCreateRequest { Key = Text("a"), StartRevision = -1 });
        Assert.Contains("\"created\": true", await watch.NextAsync(), StringComparison.Ordinal);
        await server.CallAsync(Put("a", "2"));

        var received = await watch.NextAsync();
        Assert.Contains("\"version\": \"2\"", received, StringComparison.Ordinal);
        Assert.DoesNotContain("\"version\": \"1\"", received, StringComparison.Ordinal);
    }

    [Fact]
    public async Task At_version_35_a_negative_start_revision_is_rejected()
    {
        using var directory = new TemporaryDirectory();
        using var server = await V3Server.StartNetcdAsync(directory.Child("data"), snapshotCount: 100, "--dialect=3.5");
        await server.CallAsync(Put("a", "1"));
        using var watch = server.Watch();

        await watch.CreateAsync(new WatchCreateRequest { Key = Text("a"), StartRevision = -1 });

        Assert.Matches(
            """watch_?[iI]d": "-1", "created": true, "canceled": true, .*"etcdserver: mvcc: required revision has been compacted""",
            await watch.NextAsync());
    }

    /// <summary>Watches that run at the end of the script, each on its own stream. Their first responses are compared.</summary>
    private static readonly WatchCreateRequest[] OtherWatches =
    [
        new() { ProgressNotify = true }, // An empty key watches only the smallest key.
        new() { Key = Text("a"), RangeEnd = ByteString.CopyFrom(0), StartRevision = 5, WatchId = -7 },
        new() { Key = Text("a"), StartRevision = 5, Filters = { WatchCreateRequest.Types.FilterType.Nodelete }, ProgressNotify = true },
        new() { Key = Text("long"), StartRevision = 7, Fragment = true },
    ];

    /// <summary>Runs the script. Each step waits for the responses that it causes, so nothing depends on timing.</summary>
    private static async Task<List<string>> RunScriptAsync(V3Server server)
    {
        var transcript = new List<string>();
        using var watch = server.Watch();
        await server.CallAsync(Put("a", "1"));
        await server.CallAsync(Put("a", "2"));
        await server.CallAsync(Put("b", "1"));

        await watch.CreateAsync(new WatchCreateRequest { Key = Text("a"), StartRevision = 2, PrevKv = true });
        await ReadAsync(2); // Created, then two historical events.
        await server.CallAsync(new DeleteRangeRequest { Key = Text("a") });
        await ReadAsync(1);

        await watch.CreateAsync(new WatchCreateRequest { Key = Text("a"), StartRevision = -2 });
        await ReadAsync(2); // Created, then canceled: etcd's compact revision is -1 before the first compaction.

        await watch.CreateAsync(new WatchCreateRequest
        {
            Key = Text("a"),
            RangeEnd = Text("z"),
            WatchId = 7,
            Filters = { WatchCreateRequest.Types.FilterType.Noput },
        });
        await ReadAsync(1);
        await watch.CreateAsync(new WatchCreateRequest { Key = Text("a"), WatchId = 7 });
        await watch.CreateAsync(new WatchCreateRequest { Key = Text("b"), RangeEnd = Text("a") });
        await ReadAsync(2); // Both are rejected.

        await server.CallAsync(new TxnRequest
        {
            Success =
            {
                new RequestOp { RequestPut = Put("c", "1") },
                new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = Text("b") } },
            },
        });
        await ReadAsync(1); // Only the deletion.
        await watch.CancelAsync(7);
        await watch.CancelAsync(99);
        await ReadAsync(1);

        await server.CallAsync(new CompactionRequest { Revision = 4 });
        await watch.CreateAsync(new WatchCreateRequest { Key = Text("b"), StartRevision = 2 });
        await ReadAsync(2); // Created, then canceled.
        await watch.RequestProgressAsync();
        await ReadAsync(1);

        for (var i = 0; i < 11; i++)
        {
            await server.CallAsync(new PutRequest { Key = Text("long"), Value = ByteString.CopyFrom(new byte[LongValueBytes]) });
        }

        foreach (var request in OtherWatches)
        {
            using var other = server.Watch();
            await other.CreateAsync(request);
            transcript.Add(await other.NextAsync());
            do
            {
                transcript.Add(LongText().Replace(await other.NextAsync(), "long"));
            }
            while (transcript[^1].Contains("\"fragment\": true", StringComparison.Ordinal));
        }

        return transcript;

        async Task ReadAsync(int count)
        {
            for (var i = 0; i < count; i++)
            {
                transcript.Add(await watch.NextAsync());
            }
        }
    }

    [GeneratedRegex("[A-Za-z0-9+/=]{1000,}")]
    private static partial Regex LongText();

    private static PutRequest Put(string key, string value) => new() { Key = Text(key), Value = Text(value) };

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);
}
