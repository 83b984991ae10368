using Google.Protobuf;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;

namespace Netcd.Api.V3.Concurrency;

/// <summary>The handlers of the Lock service. Thread-safe.</summary>
internal sealed class LockCalls(ResponseHeaders headers, ContenderKeys contenders)
{
    public async ValueTask<IMessage> LockAsync(LockRequest request, V3Call call)
    {
        var held = await contenders.AcquireAsync(request.Name, request.Lease, value: null, call) ?? throw RpcErrors.LockSessionExpired();
        return new LockResponse { Header = headers.At(held.ConfirmedRevision), Key = held.Contender.Key };
    }

    public async ValueTask<IMessage> UnlockAsync(UnlockRequest request, V3Call call) =>
        new UnlockResponse { Header = headers.At((await contenders.DeleteAsync(request.Key, call)).Revision) };
}
