using System.Text.RegularExpressions;
using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Processes;

namespace Netcd.Api.V3.Tests.SideBySide;

/// <summary>The same watches at a real etcd and at netcd, while the same happens to their keys.</summary>
[Trait("Takes", "Long")]
public sealed partial class WatchTests
{
    private const string ProgressOften = "--experimental-watch-progress-notify-interval=100ms";
    private const int LongValueBytes = 400_000;

    [Fact]
    public async Task Both_tell_watches_the_same()
    {
        using var directory = new TemporaryDirectory();
        using var etcd = await V3Server.StartEtcdAsync(directory.Child("etcd"), ProgressOften);
        using var netcd = await V3Server.StartNetcdAsync(directory.Child("netcd"), snapshotCount: 100, ProgressOften);

        var expected = await PlayAsync(etcd);
        var found = await PlayAsync(netcd);

        Assert.Equal(expected, found);
        Assert.Equal(2, found.Count(static answer => answer.Contains("\"fragment\": true", StringComparison.Ordinal)));
        var coverage = new Coverage();
        Array.ForEach(OtherWatches, coverage.Note);
        coverage.Note(new WatchCreateRequest { Filters = { WatchCreateRequest.Types.FilterType.Noput }, PrevKv = true }); // Above.
        Assert.Empty(coverage.Missing([WatchCreateRequest.Descriptor]));
    }

    /// <summary>As in etcd, where the first change could be missed, so that a comparison would not always succeed.</summary>
    [Fact]
    public async Task A_watch_from_minus_one_on_is_told_of_no_history()
    {
        using var directory = new TemporaryDirectory();
        using var server = await V3Server.StartNetcdAsync(directory.Child("data"), snapshotCount: 100);
        await server.CallAsync(Put("a", "1"));
        using var watch = server.Watch();

        await watch.CreateAsync(new WatchCreateRequest { Key = Text("a"), StartRevision = -1 });
        Assert.Contains("\"created\": true", await watch.NextAsync(), StringComparison.Ordinal);
        await server.CallAsync(Put("a", "2"));

        var told = await watch.NextAsync();
        Assert.Contains("\"version\": \"2\"", told, StringComparison.Ordinal);
        Assert.DoesNotContain("\"version\": \"1\"", told, StringComparison.Ordinal);
    }

    /// <summary>Each on a stream of its own, with the first answers to it, when the others are done.</summary>
    private static readonly WatchCreateRequest[] OtherWatches =
    [
        new() { ProgressNotify = true }, // Of the first key alone.
        new() { Key = Text("a"), RangeEnd = ByteString.CopyFrom(0), StartRevision = 5, WatchId = -7 },
        new() { Key = Text("a"), StartRevision = 5, Filters = { WatchCreateRequest.Types.FilterType.Nodelete }, ProgressNotify = true },
        new() { Key = Text("long"), StartRevision = 7, Fragment = true },
    ];

    /// <summary>Each step waits for what it makes the server say, so nothing depends on time.</summary>
    private static async Task<List<string>> PlayAsync(V3Server server)
    {
        var told = new List<string>();
        using var watch = server.Watch();
        await server.CallAsync(Put("a", "1"));
        await server.CallAsync(Put("a", "2"));
        await server.CallAsync(Put("b", "1"));

        await watch.CreateAsync(new WatchCreateRequest { Key = Text("a"), StartRevision = 2, PrevKv = true });
        await ReadAsync(2); // Created, and two events of history.
        await server.CallAsync(new DeleteRangeRequest { Key = Text("a") });
        await ReadAsync(1);

        await watch.CreateAsync(new WatchCreateRequest { Key = Text("a"), StartRevision = -2 });
        await ReadAsync(2); // Created, and ended: there was no compaction, for which etcd says -1.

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
        await ReadAsync(2); // Both refused.

        await server.CallAsync(new TxnRequest
        {
            Success =
            {
                new RequestOp { RequestPut = Put("c", "1") },
                new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = Text("b") } },
            },
        });
        await ReadAsync(1); // The deletion alone.
        await watch.CancelAsync(7);
        await watch.CancelAsync(99);
        await ReadAsync(1);

        await server.CallAsync(new CompactionRequest { Revision = 4 });
        await watch.CreateAsync(new WatchCreateRequest { Key = Text("b"), StartRevision = 2 });
        await ReadAsync(2); // Created, and ended.
        await watch.AskProgressAsync();
        await ReadAsync(1);

        for (var i = 0; i < 11; i++)
        {
            await server.CallAsync(new PutRequest { Key = Text("long"), Value = ByteString.CopyFrom(new byte[LongValueBytes]) });
        }

        foreach (var request in OtherWatches)
        {
            using var other = server.Watch();
            await other.CreateAsync(request);
            told.Add(await other.NextAsync());
            do
            {
                told.Add(LongText().Replace(await other.NextAsync(), "long"));
            }
            while (told[^1].Contains("\"fragment\": true", StringComparison.Ordinal));
        }

        return told;

        async Task ReadAsync(int answers)
        {
            for (var i = 0; i < answers; i++)
            {
                told.Add(await watch.NextAsync());
            }
        }
    }

    [GeneratedRegex("[A-Za-z0-9+/=]{1000,}")]
    private static partial Regex LongText();

    private static PutRequest Put(string key, string value) => new() { Key = Text(key), Value = Text(value) };

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);
}
