using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Responses;

namespace Netcd.Simulation.Clients.V3;

/// <summary>Carries one call without a connection.</summary>
/// <param name="requests">The encoded requests.</param>
/// <param name="receiveAsync">Gets each response, encoded whole.</param>
internal sealed class InMemoryTransport(IEnumerable<byte[]> requests, Func<byte[], Task> receiveAsync) : ICallTransport
{
    private readonly Queue<byte[]> _requests = new(requests);

    public ValueTask<ReadOnlyMemory<byte>?> ReceiveAsync(CancellationToken cancellationToken) =>
        _requests.TryDequeue(out var request) ? new(request.AsMemory()) : default;

    public ValueTask SendAsync(V3Response response, CancellationToken cancellationToken)
    {
        var bytes = new byte[response.Length];
        for (var at = 0; !response.IsComplete;)
        {
            at += response.WriteChunk(bytes.AsSpan(at, response.NextChunkBytes));
        }

        return new(receiveAsync(bytes));
    }

    public Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
