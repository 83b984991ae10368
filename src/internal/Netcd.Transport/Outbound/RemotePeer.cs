using Netcd.Raft.Messages;

namespace Netcd.Transport.Outbound;

/// <summary>A sender that is not yet a known member (etcd's "remote"). Replies to it go through the pipeline only. Thread-safe.</summary>
internal sealed class RemotePeer : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly PeerContext _contact;
    private readonly Pipeline _pipeline;
    private readonly Task _running;

    public RemotePeer(PeerContext contact)
    {
        _contact = contact;
        _pipeline = new Pipeline(contact);
        _running = PeerTask.RunAsync("posting", contact, _pipeline.RunAsync, _stop.Token);
    }

    public void Send(Message message)
    {
        if (!_pipeline.TryQueue(message))
        {
            _contact.ReportDropped(Pipeline.Source);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }
}
