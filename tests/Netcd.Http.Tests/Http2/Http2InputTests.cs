using System.Buffers;
using System.IO.Pipelines;
using Netcd.Http.Http2;
using Netcd.Platform;

namespace Netcd.Http.Tests.Http2;

public sealed class Http2InputTests
{
    private static readonly byte[] Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray();
    private static readonly byte[] Headers = [0, 0, 2, 1, 4, 0, 0, 0, 1, 0x82, 0x84];
    private static readonly byte[] StrayReset = [0, 0, 4, 3, 0, 0, 0, 0, 3, 0, 0, 0, 8];
    private static readonly byte[] SettingsAck = [0, 0, 0, 4, 1, 0, 0, 0, 0];
    private static readonly byte[] EmptyData = [0, 0, 0, 0, 1, 0, 0, 0, 1];

    [Fact]
    public async Task Frames_may_arrive_in_pieces_of_any_size()
    {
        byte[] sent = [.. Preface, .. Headers, .. StrayReset, .. EmptyData];
        byte[] expected = [.. Preface, .. Headers, .. StrayReset[..3], 0xff, .. StrayReset[4..], .. EmptyData];
        for (var size = 1; size <= sent.Length; size++)
        {
            var (pipe, received) = (new Pipe(), new List<byte>());
            var input = new Http2Input(pipe.Reader, pings: null, static _ => { });
            foreach (var piece in sent.Chunk(size))
            {
                await pipe.Writer.WriteAsync(piece);
                while (input.TryRead(out var read)) // Like Kestrel, it consumes all that it gets.
                {
                    received.AddRange(read.Buffer.ToArray());
                    input.AdvanceTo(read.Buffer.End);
                }
            }

            Assert.Equal(expected, received);
            Assert.Equal(1, input.LastStreamId);
        }
    }

    [Theory]
    [InlineData(false, Http2Input.OpeningReadsMax)]
    [InlineData(true, 2)]
    public Task A_few_reads_up_to_the_first_request_go_ahead_of_other_input(bool opensStream, int expected) =>
        ExpectReadsAheadAsync(expected, [Preface, .. Enumerable.Repeat(opensStream ? Headers : SettingsAck, 10)], window: null);

    [Fact]
    public Task The_reads_of_a_large_request_do_not_wait_for_all_other_input()
    {
        byte[] data = [.. SettingsAck, 0, 0x40, 0, 0, 0, 0, 0, 0, 1, .. new byte[0x4000]];
        byte[][] request = [Preface, Headers, .. data.Chunk(4096), EmptyData];
        return ExpectReadsAheadAsync(request.Length, [.. request, SettingsAck], window: null);
    }

    [Fact]
    public Task The_window_update_for_the_rest_of_an_event_does_not_wait_for_all_other_input()
    {
        var window = new ConnectionWindow(new BatchingOutput(new Pipe().Writer));
        window.AddSlicedEvents(1);
        return ExpectReadsAheadAsync(expected: 3, [Preface, Headers, [0, 0, 4, 8, 0, 0, 0, 0, 0, 0, 1, 0, 0]], window);
    }

    private static Task ExpectReadsAheadAsync(int expected, byte[][] pieces, ConnectionWindow? window) => SliceClock.RunAsync(clock =>
    {
        var (pool, pipe, waiting, readsAhead) = (new Queue<IThreadPoolWorkItem>(), new Pipe(), 10_000, 0);
        var shared = new SharedRunQueue(pool.Enqueue, workersMax: 2);
        RunQueue.Exchange(new RunQueue(clock, shared));
        for (var i = 0; i < waiting; i++)
        {
            shared.Add(new RunItem(_ => waiting--, State: null), RunLane.Input);
        }

        var input = new Http2Input(pipe.Reader, pings: null, static _ => { }) { Window = window };
        foreach (var piece in pieces)
        {
            var reading = ReadAsync(piece);
            while (!reading.IsCompletedSuccessfully)
            {
                pool.Dequeue().Execute();
            }

            readsAhead += waiting > 0 ? 1 : 0;
        }

        Assert.Equal(expected, readsAhead);

        async Task ReadAsync(byte[] piece)
        {
            await pipe.Writer.WriteAsync(piece);
            input.AdvanceTo((await input.ReadAsync()).Buffer.End);
        }
    });
}
