using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;

namespace Netcd.Conformance.V3.Tests.SideBySide;

/// <summary>A v3 watch stream that returns its responses as normalized text for comparison.</summary>
internal sealed class WatchCall(AsyncDuplexStreamingCall<WatchRequest, WatchResponse> call) : IDisposable
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(20);

    public Task CreateAsync(WatchCreateRequest request) => call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = request });

    public Task CancelAsync(long id) =>
        call.RequestStream.WriteAsync(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = id } });

    public Task RequestProgressAsync() =>
        call.RequestStream.WriteAsync(new WatchRequest { ProgressRequest = new WatchProgressRequest() });

    public async Task<string> NextAsync()
    {
        using var timeout = new CancellationTokenSource(ReadTimeout);
        return await call.ResponseStream.MoveNext(timeout.Token)
            ? V3Server.WithoutIds(JsonFormatter.Default.Format(call.ResponseStream.Current))
            : "the end";
    }

    public void Dispose() => call.Dispose();
}
