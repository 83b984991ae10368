using System.Threading.Channels;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Tests.Scheduling;

public sealed class PipeliningTests
{
    private readonly Channel<int> _requests = Channel.CreateUnbounded<int>();
    private readonly TaskCompletionSource<int>[] _responses = [new(), new(), new()];
    private readonly List<int> _started = [];

    [Fact]
    public async Task Requests_overlap_up_to_the_window_and_responses_keep_their_order()
    {
        Send(0, 1, 2);
        _requests.Writer.Complete();

        var all = Run().ToListAsync();
        Assert.Equal([0, 1], _started);
        Array.ForEach([2, 1, 0], request => _responses[request].SetResult(request));

        Assert.Equal([0, 1, 2], await all);
    }

    [Fact]
    public async Task A_failure_to_read_comes_after_earlier_responses()
    {
        Send(0);
        _requests.Writer.Complete(new InvalidDataException());
        await using var responses = Run().GetAsyncEnumerator();

        var first = responses.MoveNextAsync();
        _responses[0].SetResult(0);

        Assert.True(await first);
        await Assert.ThrowsAsync<InvalidDataException>(async () => await responses.MoveNextAsync());
    }

    [Fact]
    public async Task A_failed_request_ends_a_stream_whose_client_is_silent()
    {
        Send(0);

        var all = Run().ToListAsync();
        _responses[0].SetException(new TimeoutException());

        await Assert.ThrowsAsync<TimeoutException>(async () => await all);
    }

    private void Send(params int[] requests) => Array.ForEach(requests, request => _requests.Writer.TryWrite(request));

    private IAsyncEnumerable<int> Run() => Pipelining.SelectAsync(
        _requests.Reader.ReadAllAsync(),
        (request, _) =>
        {
            _started.Add(request);
            return _responses[request].Task;
        },
        window: 2,
        CancellationToken.None);
}
