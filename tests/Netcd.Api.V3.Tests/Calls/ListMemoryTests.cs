using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Tests.Guarantees;
using Netcd.Http.Accepting;
using Netcd.Simulation.Clients.V3;

namespace Netcd.Api.V3.Tests.Calls;

public sealed class ListMemoryTests : GuaranteeTestBase, IConnectionMemory
{
    private const int Keys = 600;

    private long _heldBytes;
    private bool _isFull;

    [Fact]
    public async Task A_long_list_counts_until_it_is_sent_and_only_a_read_is_refused()
    {
        foreach (var keys in Enumerable.Range(start: 0, Keys).Chunk(100))
        {
            await SendAsync(Leader, new TxnRequest { Success = { keys.Select(PutOf) } });
        }

        var list = new RangeRequest { Key = Text("k"), RangeEnd = Text("l") };
        Assert.Equal((24L * Keys, 0L), (await MeasureAsync("Range", list), _heldBytes));

        _isFull = true;
        await MeasureAsync("Txn", new TxnRequest { Success = { PutOf(1), new RequestOp { RequestRange = list } } });
        var refusal = await Assert.ThrowsAsync<RpcException>(() => MeasureAsync("Range", list));

        Assert.Equal((StatusCode.ResourceExhausted, IConnectionMemory.Refusal), (refusal.StatusCode, refusal.Status.Detail));

        static RequestOp PutOf(int number) => new() { RequestPut = new() { Key = Text($"k{number}") } };
    }

    bool IConnectionMemory.TryAdd(long bytes)
    {
        _heldBytes += _isFull ? 0 : bytes;
        return !_isFull;
    }

    void IConnectionMemory.Remove(long bytes) => _heldBytes -= bytes;

    /// <summary>Returns what the connection holds while the response is sent.</summary>
    private async Task<long> MeasureAsync(string name, IMessage request)
    {
        var heldBytes = -1L;
        var handlers = HandlersOf(Leader);
        var method = handlers.Methods.All.Single(one => one.Descriptor.Name == name);
        var transport = new InMemoryTransport([request.ToByteArray()], _ => Task.FromResult(heldBytes = _heldBytes));
        var origin = new CallMetadata { ReadCredentials = static () => Array.Empty<byte>(), ConnectionMemory = this };
        return await Cluster.TickUntilDoneAsync(RunAsync());

        async Task<long> RunAsync()
        {
            await handlers.Dispatcher.RunAsync(new V3Call(method, origin, transport, CancellationToken.None));
            return heldBytes;
        }
    }
}
