namespace Netcd.Http.Tests;

/// <summary>
/// A handler may resume and respond inline on the thread that completed its wait. The next request must not run on that thread.
/// </summary>
public sealed class InlineContinuationTests
{
    private const string Request = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";

    [Fact]
    public async Task The_next_request_does_not_run_on_the_thread_that_completed_the_previous_wait()
    {
        var handler = new WaitingHandler();
        using var client = new TestClient(handler);
        client.Send(Request + Request); // Pipelined: the second request is already buffered when the first completes.
        var completer = new Thread(handler.Wait.SetResult);

        completer.Start();

        var threads = await handler.Threads.Task.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(completer.ManagedThreadId, threads.RespondedFirst);
        Assert.NotEqual(completer.ManagedThreadId, threads.BeganSecond);
    }

    /// <summary>A handler whose first request waits.</summary>
    private sealed class WaitingHandler : IHttpHandler
    {
        private int _firstThreadId;

        public TaskCompletionSource Wait { get; } = new();

        public TaskCompletionSource<(int RespondedFirst, int BeganSecond)> Threads { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async ValueTask HandleAsync(HttpExchange exchange)
        {
            if (_firstThreadId != 0)
            {
                Threads.SetResult((_firstThreadId, Environment.CurrentManagedThreadId));
                return;
            }

            await Wait.Task;
            _firstThreadId = Environment.CurrentManagedThreadId;
        }
    }
}
