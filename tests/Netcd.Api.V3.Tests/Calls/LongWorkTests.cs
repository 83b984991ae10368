using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Server.Options;
using Netcd.Server.Scheduling;
using Netcd.Server.Tests;
using Netcd.Simulation.Clients.V3;
using Netcd.TestKit.Files;

namespace Netcd.Api.V3.Tests.Calls;

/// <summary>The tests block all long-work threads, so a call that still completes must have run on a shared thread.</summary>
[Trait("Threads", "Real")]
public sealed class LongWorkTests : IAsyncLifetime
{
    private const int ManyKeys = 21_000;
    private const long Lease = 7;

    private static readonly ByteString First = ByteString.CopyFromUtf8("k");
    private static readonly ByteString End = ByteString.CopyFromUtf8("l");

    private static readonly int ThreadsPerClass = LongWork.ThreadsPerClassMax(Environment.ProcessorCount);

    private readonly TaskCompletionSource _release = new();
    private RunningMember _running = null!; // Started before each test.
    private InProcessV3Api _calls = null!;

    private static RangeRequest All => new() { Key = First, RangeEnd = End, Serializable = true };

    public async ValueTask InitializeAsync()
    {
        _running = await RunningMember.StartAsync(
            new MemoryFileSystem(), new MemberOptions { Name = "default", DataDirectory = "/data", ServesV3 = true });
        _calls = new InProcessV3Api(_running.Member);
    }

    public async ValueTask DisposeAsync()
    {
        _release.TrySetResult();
        await _running.DisposeAsync();
    }

    [Fact]
    public async Task Large_reads_wait_for_a_dedicated_thread_and_small_reads_overtake_them()
    {
        await PutAsync(ManyKeys, bytes: 64);
        await BlockThreadsAsync(10, 100, 1000);

        var listing = _calls.RangeAsync(All, CancellationToken.None);
        Task[] large =
        [
            listing,
            _calls.TxnAsync(new TxnRequest { Compare = { new Compare { Key = First, RangeEnd = End } } }, CancellationToken.None),
            _calls.CallAsync<HashKVResponse>(new HashKVRequest(), CancellationToken.None),
            _calls.TimeToLiveAsync(new LeaseTimeToLiveRequest { ID = Lease, Keys = true }, CancellationToken.None),
        ];
        var small = _calls.RangeAsync(new RangeRequest(All) { RangeEnd = ByteString.CopyFromUtf8("k1") }, CancellationToken.None);

        Assert.True(small.IsCompletedSuccessfully);
        Assert.True(_calls.RangeAsync(new RangeRequest(All) { Limit = 10 }, CancellationToken.None).IsCompletedSuccessfully);
        Assert.All(large, static call => Assert.False(call.IsCompleted));
        _release.SetResult();
        await Task.WhenAll(large);
        Assert.Equal(ManyKeys, (await listing).Count);
    }

    [Fact]
    public async Task Calls_that_are_canceled_while_queued_end_at_once_and_the_others_keep_their_turn()
    {
        await PutAsync(ManyKeys, bytes: 64);
        await BlockThreadsAsync(10, 100, 1000);
        using var cancellation = new CancellationTokenSource();
        IMessage[] requests =
        [
            All, All, All, new HashKVRequest(), new LeaseTimeToLiveRequest { ID = Lease, Keys = true },
            new AuthUserAddRequest { Name = "u", Password = "pw" },
        ];
        var first = _calls.RangeAsync(All, CancellationToken.None);
        var canceled = Array.ConvertAll(requests, request => _calls.CallAsync<IMessage>(request, cancellation.Token));
        var last = _calls.RangeAsync(All, CancellationToken.None);

        await cancellation.CancelAsync();

        foreach (var call in canceled)
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call.WaitAsync(TimeSpan.FromSeconds(20)));
        }

        _release.SetResult();
        Assert.All(await Task.WhenAll(first, last), static listing => Assert.Equal(ManyKeys, listing.Count));
    }

    [Fact]
    public async Task A_plain_list_does_not_wait_for_sorted_lists()
    {
        await PutAsync(ManyKeys, bytes: 64);
        await BlockThreadsAsync(100, 1000);
        var sorted = new RangeRequest(All) { SortTarget = RangeRequest.Types.SortTarget.Mod };
        Task[] lists = [.. Enumerable.Range(0, ThreadsPerClass).Select(_ => _calls.RangeAsync(sorted, CancellationToken.None))];

        var plain = await _calls.RangeAsync(All, CancellationToken.None).WaitAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(ManyKeys, plain.Kvs.Count);
        Assert.All(lists, static list => Assert.False(list.IsCompleted));
    }

    /// <summary>Blocks all threads of the cost classes for these durations.</summary>
    private async Task BlockThreadsAsync(params int[] durationsMs)
    {
        foreach (var ms in durationsMs.SelectMany(static ms => Enumerable.Repeat(ms, ThreadsPerClass)))
        {
            var held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            DedicatedThreads.Instance.SwitchFor(new LongWork(ms * 1_000_000L), CancellationToken.None).OnCompleted(() =>
            {
                held.SetResult();
                _release.Task.Wait();
            });
            await held.Task;
        }
    }

    private async Task PutAsync(int count, int bytes)
    {
        await _calls.GrantAsync(new LeaseGrantRequest { ID = Lease, TTL = 60 }, CancellationToken.None);
        var value = ByteString.CopyFrom(new byte[bytes]);
        foreach (var numbers in Enumerable.Range(0, count).Chunk(100))
        {
            await Task.WhenAll(numbers.Select(number => _calls.PutAsync(
                new PutRequest { Key = ByteString.CopyFromUtf8($"k{number}"), Value = value, Lease = Lease }, CancellationToken.None)));
        }
    }
}
