namespace Netcd.Packages.Tests.Configuration;

/// <summary>Holds back watch requests until it is opened.</summary>
internal sealed class WatchGate
{
    public TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TaskCompletionSource Open { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Handler Wrap(HttpMessageHandler inner) => new(this, inner);

    public sealed class Handler(WatchGate gate, HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri?.AbsolutePath == "/etcdserverpb.Watch/Watch")
            {
                gate.Reached.TrySetResult();
                await gate.Open.Task.WaitAsync(cancellationToken);
            }

            return await base.SendAsync(request, cancellationToken);
        }
    }
}
