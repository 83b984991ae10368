using Netcd.Http.Tls;

namespace Netcd.Http.Tests;

/// <summary>The longest waits in a <see cref="HandshakeQueue"/>, counted in steps.</summary>
public sealed class HandshakeOrderTests
{
    private readonly Queue<IThreadPoolWorkItem> _pool = [];
    private readonly List<int> _ran = [];
    private readonly HandshakeQueue _queue;

    public HandshakeOrderTests() => _queue = new HandshakeQueue(stepsMax: 1, _pool.Enqueue);

    [Fact]
    public void Workers_that_reconnect_at_once_each_wait_for_the_others_once()
    {
        const int Workers = 16;
        AddAll(Enumerable.Range(0, Workers));
        for (var step = 0; step < 10 * Workers; step++)
        {
            _pool.Dequeue().Execute();
            Assert.Equal(step % Workers, _ran[^1]);
            AddAll([_ran[^1]]);
        }
    }

    [Fact]
    public void Once_a_client_has_given_up_every_second_turn_goes_to_the_newest_until_the_line_is_empty()
    {
        using var closed = new CancellationTokenSource();
        Add(client: 0, HandshakeStep.FirstOfHttp, closed.Token);
        AddAll([1, 2, 3, 4, 5]);
        closed.Cancel();
        RunAll();
        AddAll([6, 7, 8]);
        RunAll();

        Assert.Equal([0, 5, 1, 4, 2, 3, 6, 7, 8], _ran);
    }

    [Fact]
    public void Steps_of_begun_handshakes_pass_a_new_one_only_a_few_times()
    {
        AddAll([-1]);
        for (var client = 0; client < 100; client++)
        {
            Add(client, HandshakeStep.Next, CancellationToken.None);
        }

        RunAll();

        Assert.Equal(HandshakeQueue.BegunInARowMax, _ran.IndexOf(-1));
    }

    private void Add(int client, HandshakeStep step, CancellationToken closed) =>
        _queue.WaitAsync(step, closed).OnCompleted(() => _ran.Add(client));

    private void AddAll(IEnumerable<int> clients) =>
        clients.ToList().ForEach(client => Add(client, HandshakeStep.FirstOfHttp, CancellationToken.None));

    private void RunAll()
    {
        while (_pool.TryDequeue(out var step))
        {
            step.Execute();
        }
    }
}
