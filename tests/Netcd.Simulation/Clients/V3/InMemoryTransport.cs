using System.Buffers;
using System.Threading.Channels;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Responses;

namespace Netcd.Simulation.Clients.V3;

/// <summary>Carries one call without a connection.</summary>
/// <param name="requests">The encoded requests.</param>
/// <param name="receiveAsync">Gets each response, encoded whole.</param>
internal sealed class InMemoryTransport(ChannelReader<byte[]> requests, Func<byte[], Task> receiveAsync) : ICallTransport
{
    public InMemoryTransport(IEnumerable<byte[]> requests, Func<byte[], Task> receiveAsync)
        : this(Queue(requests), receiveAsync)
    {
    }

    public async ValueTask<ReadOnlyMemory<byte>?> ReceiveAsync(CancellationToken cancellationToken) =>
        requests.TryRead(out var request) || (await requests.WaitToReadAsync(cancellationToken) && requests.TryRead(out request))
            ? request.AsMemory()
            : default(ReadOnlyMemory<byte>?);

    public async ValueTask SendAsync(V3Response response, CancellationToken cancellationToken)
    {
        var bytes = new ArrayBufferWriter<byte>();
        try
        {
            // Slices of many sizes, so that some end within each kind of field.
            while (!response.IsComplete)
            {
                await response.WriteSliceAsync(bytes, 1 + (int)(response.Length % 97) + bytes.WrittenCount);
            }
        }
        finally
        {
            response.Release();
        }

        await receiveAsync(bytes.WrittenSpan.ToArray());
    }

    public Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static ChannelReader<byte[]> Queue(IEnumerable<byte[]> requests)
    {
        var queue = Channel.CreateUnbounded<byte[]>();
        foreach (var request in requests)
        {
            queue.Writer.TryWrite(request);
        }

        queue.Writer.Complete();
        return queue.Reader;
    }
}
