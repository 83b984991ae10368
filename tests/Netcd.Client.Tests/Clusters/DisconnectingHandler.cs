namespace Netcd.Client.Tests.Clusters;

/// <summary>Lets a test abort all requests in flight, as if their connections had dropped.</summary>
internal sealed class DisconnectingHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private CancellationTokenSource _disconnect = new();

    public void DisconnectAll() => Interlocked.Exchange(ref _disconnect, new CancellationTokenSource()).Cancel();

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var disconnected = _disconnect.Token;
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, disconnected);
        try
        {
            // Also wait for the body, because etcd sends the headers of a watch at once.
            var response = await base.SendAsync(request, linked.Token);
            await response.Content.LoadIntoBufferAsync(linked.Token);
            return response;
        }
        catch (OperationCanceledException) when (disconnected.IsCancellationRequested)
        {
            throw new HttpRequestException(HttpRequestError.ResponseEnded, "cut");
        }
    }
}
