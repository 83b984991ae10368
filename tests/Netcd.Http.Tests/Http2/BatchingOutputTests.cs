using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Netcd.Http.Http2;
using Netcd.Platform;

namespace Netcd.Http.Tests.Http2;

public sealed class BatchingOutputTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);
    private static readonly string Full = new('x', BatchingOutput.BatchBytesMax);

    private readonly RecordingWriter _socket = new();
    private readonly BatchingOutput _output;

    public BatchingOutputTests() => _output = new BatchingOutput(_socket);

    [Fact]
    public async Task A_thread_without_a_run_queue_sends_each_flush_at_once()
    {
        await FlushAsync("a");
        await FlushAsync("b");
        Assert.Equal(["a", "b"], _socket.Sends);
    }

    [Fact]
    public async Task The_flushes_within_a_scope_are_sent_together_and_nothing_that_is_unflushed()
    {
        Task drained;
        using (RunQueue.Enter())
        {
            Assert.True(FlushAsync("a").IsCompleted);
            Assert.True(FlushAsync("b").IsCompleted);
            _output.Write("c"u8);
            drained = _output.DrainAsync();
            Assert.False(drained.IsCompleted);
        }

        Assert.Equal(["ab"], _socket.Sends);
        Assert.True(drained.IsCompleted);

        await FlushAsync(Full); // A full batch gains nothing by waiting.
        Assert.Equal(["ab", $"c{Full}"], _socket.Sends);
    }

    [Fact]
    public async Task A_flush_waits_while_a_full_batch_is_queued_behind_a_slow_client()
    {
        var slow = _socket.Block();
        await FlushAsync("a");
        await FlushAsync("b");
        var canceled = FlushAsync(Full);
        Assert.False(canceled.IsCompleted);
        _output.CancelPendingFlush();
        Assert.True((await canceled.WaitAsync(Deadline)).IsCanceled);
        var waiting = FlushAsync("c");
        Assert.False(waiting.IsCompleted);

        slow.SetResult(default);
        Assert.False((await waiting.WaitAsync(Deadline)).IsCanceled);
        await _output.DrainAsync().WaitAsync(Deadline);
        Assert.Equal(["a", $"b{Full}c"], _socket.Sends);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Nothing_is_sent_after_a_failed_send_and_the_writer_learns_of_it(bool throws)
    {
        var slow = _socket.Block();
        await FlushAsync("a");
        var waiting = FlushAsync(Full);
        _ = throws ? slow.TrySetException(new IOException()) : slow.TrySetResult(new FlushResult(isCanceled: false, isCompleted: true));

        Assert.True((await waiting.WaitAsync(Deadline)).IsCompleted);
        Assert.True((await FlushAsync("b").WaitAsync(Deadline)).IsCompleted);
        await _output.DrainAsync().WaitAsync(Deadline);
        Assert.Equal(["a"], _socket.Sends);
    }

    [Fact]
    public async Task Every_byte_arrives_in_order_while_the_send_loop_races_with_the_writer()
    {
        var seed = 1;
        var random = new Random(seed);
        var sent = new byte[4 << 20];
        random.NextBytes(sent);
        var socket = new Pipe();
        var output = new BatchingOutput(socket.Writer);
        using var received = new MemoryStream();
        var reading = socket.Reader.CopyToAsync(received);

        for (int at = 0, length; at < sent.Length; at += length)
        {
            length = Math.Min(sent.Length - at, random.Next(500) == 0 ? 100_000 : random.Next(100));
            await output.WriteAsync(sent.AsMemory(at, length)).AsTask().WaitAsync(Deadline);
        }

        await output.DrainAsync().WaitAsync(Deadline);
        await socket.Writer.CompleteAsync();
        await reading.WaitAsync(Deadline);
        Assert.True(sent.AsSpan().SequenceEqual(received.ToArray()), $"seed {seed}");
    }

    private Task<FlushResult> FlushAsync(string text) => _output.WriteAsync(Encoding.ASCII.GetBytes(text)).AsTask();

    private sealed class RecordingWriter : PipeWriter
    {
        private readonly ArrayBufferWriter<byte> _buffer = new();
        private Task<FlushResult> _result = Task.FromResult(default(FlushResult));

        public List<string> Sends { get; } = [];

        /// <summary>Makes all flushes wait for the returned source.</summary>
        public TaskCompletionSource<FlushResult> Block()
        {
            var source = new TaskCompletionSource<FlushResult>();
            _result = source.Task;
            return source;
        }

        public override Memory<byte> GetMemory(int sizeHint = 0) => _buffer.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => _buffer.GetSpan(sizeHint);

        public override void Advance(int bytes) => _buffer.Advance(bytes);

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            Sends.Add(Encoding.ASCII.GetString(_buffer.WrittenSpan));
            _buffer.Clear();
            return new(_result);
        }

        public override void CancelPendingFlush() => throw new NotSupportedException();

        public override void Complete(Exception? exception = null) => throw new NotSupportedException();
    }
}
