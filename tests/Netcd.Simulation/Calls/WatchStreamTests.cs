using System.Threading.Channels;
using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Server;
using Netcd.Server.Tests;
using Netcd.Simulation.Clients.V3;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Calls;

/// <summary>A stream of watches that stands still after each answer, so that a test decides what is written between two answers.</summary>
public sealed class WatchStreamTests : IAsyncLifetime
{
    private const int AnswersMax = 200;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly Channel<WatchRequest> _requests = Channel.CreateUnbounded<WatchRequest>();
    private RunningMember _running = null!; // Started before each test.
    private V3Calls _calls = null!;

    public async Task InitializeAsync()
    {
        _running = await RunningMember.StartAsync(
            new MemoryFileSystem(), new MemberOptions { Name = "default", DataDirectory = "/data", ServesV3 = true });
        _calls = new V3Calls(_running.Member);
    }

    public async Task DisposeAsync() => await _running.DisposeAsync();

    /// <summary>Progress is told only when no watch is behind, so its answer shows that the watch has caught up.</summary>
    [Fact]
    public async Task A_watch_far_behind_misses_nothing_and_catches_up_beside_a_steady_writer()
    {
        await PutAsync("a", count: 30);
        Create(new WatchCreateRequest { Key = Text("a"), WatchId = 1, StartRevision = 2 });
        Create(new WatchCreateRequest { Key = Text("a"), WatchId = 2 });
        AskProgress();

        // Each live event is followed by a put, so each round has more new revisions than one reading of the history gives.
        var answers = await ReadUntilAsync(IsProgress, answer => PutAsync(
            "a", answer.WatchId != 2 ? 0 : answer.Created ? V3Calls.Options.WatchRevisionsAtOnceMax + 1 : 1));

        var told = RevisionsOf(answers, id: 1);
        Assert.Equal(Enumerable.Range(2, told.Length).Select(static revision => (long)revision), told);
        Assert.True(IsProgress(answers[^1]));
        Assert.Equal(answers[^1].Header.Revision, told[^1]);
        Assert.Equal(told[^1], RevisionsOf(answers, id: 2)[^1]);
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(30, false)] // More than its queue holds.
    public async Task A_stream_that_is_late_misses_nothing(int puts, bool compacts)
    {
        Create(new WatchCreateRequest { Key = Text("quiet"), WatchId = 1 });
        Create(new WatchCreateRequest { Key = Text("a"), WatchId = 2 });
        AskProgress();

        var answers = await ReadUntilAsync(IsProgress, async answer =>
        {
            if (answer is { Created: true, WatchId: 2 })
            {
                await PutAsync("a", puts);
                await PutAsync("other", count: 30);
                await _calls.CompactAsync(new CompactionRequest { Revision = compacts ? puts + 30 : 1 }, CancellationToken.None);
            }
        });

        Assert.DoesNotContain(answers, static answer => answer.Canceled);
        Assert.Equal(Enumerable.Range(2, puts).Select(static revision => (long)revision), RevisionsOf(answers, id: 2));
    }

    [Fact]
    public async Task A_quiet_watch_hears_of_progress_beside_a_steady_writer()
    {
        Create(new WatchCreateRequest { Key = Text("busy"), WatchId = 1 });
        Create(new WatchCreateRequest { Key = Text("quiet"), WatchId = 2, ProgressNotify = true });

        var answers = await ReadUntilAsync(IsProgress, async answer =>
        {
            await PutAsync("busy", count: 1);
            if (answer is { Created: true, WatchId: 2 })
            {
                _running.Clock.Advance(V3Calls.Options.ProgressInterval);
                await _running.Member.TurnAsync();
            }
        });

        Assert.Equal(2, answers[^1].WatchId);
    }

    [Fact]
    public async Task No_progress_is_told_from_before_the_start_of_a_watch()
    {
        await PutAsync("a", count: 1);
        Create(new WatchCreateRequest { Key = Text("later"), WatchId = 1, StartRevision = 100, ProgressNotify = true });
        Create(new WatchCreateRequest { Key = Text("quiet"), WatchId = 2, ProgressNotify = true });
        AskProgress();

        var answers = await ReadUntilAsync(IsProgress, async _ =>
        {
            _running.Clock.Advance(V3Calls.Options.ProgressInterval);
            await _running.Member.TurnAsync();
        });

        Assert.Equal(2, answers[^1].WatchId);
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

        AskProgress();

        var answers = await ReadUntilAsync(IsProgress, answer => PutAsync("live", count: answer is { Created: false, WatchId: 1 } ? 1 : 0));

        Assert.Equal([1, 2, 9, 3, 4, 5], answers.Where(static answer => answer.Events.Count > 0).Select(static answer => answer.WatchId));
    }

    [Fact]
    public async Task Progress_is_told_though_the_queue_overflows_again_and_again()
    {
        for (var id = 1; id <= 5; id++)
        {
            Create(new WatchCreateRequest { Key = Text($"{id}"), WatchId = id });
        }

        AskProgress();
        var large = new PutRequest { Key = Text("1"), Value = ByteString.CopyFrom(new byte[V3Calls.Options.WatchQueueBytesMax]) };

        var answers = await ReadUntilAsync(
            IsProgress, answer => answer.WatchId == 1 ? _calls.PutAsync(large, CancellationToken.None) : Task.CompletedTask);

        Assert.True(IsProgress(answers[^1]));
        Assert.Equal(RevisionsOf(answers, id: 1)[^1], answers[^1].Header.Revision);
    }

    [Fact]
    public async Task Watches_beyond_the_limit_are_refused_and_cancelled_ones_leave_the_others_alone()
    {
        for (var id = 1; id <= V3Calls.Options.WatchesPerStreamMax + 1; id++)
        {
            Create(new WatchCreateRequest { Key = Text("a"), RangeEnd = Text(id % 2 == 0 ? "b" : ""), WatchId = id });
        }

        foreach (var id in (int[])[1, 2, 7, 8])
        {
            _requests.Writer.TryWrite(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = id } });
        }

        Create(new WatchCreateRequest { Key = Text("a"), WatchId = 10 });
        AskProgress();

        var answers = await ReadUntilAsync(IsProgress, answer => PutAsync("a", count: answer is { Created: true, WatchId: 10 } ? 1 : 0));

        Assert.Single(answers, static answer => answer.CancelReason == "mvcc: too many watchers on the WatchStream (limit 8)");
        Assert.Equal([3, 4, 5, 6, 10], answers.Where(static answer => answer.Events.Count > 0).Select(static answer => answer.WatchId).Order());
    }

    private static bool IsProgress(WatchResponse answer) => answer is { Created: false, Canceled: false, Events.Count: 0 };

    private static long[] RevisionsOf(List<WatchResponse> answers, long id) =>
        [.. answers.Where(answer => answer.WatchId == id).SelectMany(static answer => answer.Events).Select(static told => told.Kv.ModRevision)];

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    private void Create(WatchCreateRequest request) => _requests.Writer.TryWrite(new WatchRequest { CreateRequest = request });

    private void AskProgress() => _requests.Writer.TryWrite(new WatchRequest { ProgressRequest = new WatchProgressRequest() });

    private async Task PutAsync(string key, int count)
    {
        for (var i = 0; i < count; i++)
        {
            await _calls.PutAsync(new PutRequest { Key = Text(key) }, CancellationToken.None);
        }
    }

    private async Task<List<WatchResponse>> ReadUntilAsync(Func<WatchResponse, bool> isLast, Func<WatchResponse, Task> afterEachAsync)
    {
        var answers = new List<WatchResponse>();
        var stream = _calls.Watch(answer =>
        {
            answers.Add(answer);
            return isLast(answer) || answers.Count == AnswersMax ? throw new EndOfStreamException() : afterEachAsync(answer);
        });
        await Assert.ThrowsAsync<EndOfStreamException>(() => stream.RunAsync(_requests.Reader, CancellationToken.None).WaitAsync(Patience));
        return answers;
    }
}
