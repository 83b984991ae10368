using Netcd.Raft.Messages;
using Netcd.Transport.Duplicates;
using Netcd.Transport.Framing;
using Netcd.Transport.Inbound;
using Netcd.Transport.Probing;

namespace Netcd.Transport.Outbound;

/// <summary>A remote member with all connections to and from it. Thread-safe.</summary>
internal sealed class Peer : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly PeerContext _contact;
    private readonly StreamSlot _messages;
    private readonly StreamSlot _appends;
    private readonly Pipeline _pipeline;
    private readonly SnapshotSender _snapshots;
    private readonly Task _running;

    public Peer(PeerContext contact, MessageIntake intake)
    {
        _contact = contact;
        _messages = new StreamSlot(contact, StreamKind.Message);
        _appends = new StreamSlot(contact, StreamKind.Append);
        _pipeline = new Pipeline(contact);
        _snapshots = new SnapshotSender(contact, _stop.Token);
        Duplicates = new DuplicateGuard(contact, _stop.Token);
        _running = Task.WhenAll(
            Run("reading messages", new PeerStreamReader(contact, StreamKind.Message, intake).RunAsync),
            Run("reading appends", new PeerStreamReader(contact, StreamKind.Append, intake).RunAsync),
            Run("posting", _pipeline.RunAsync),
            Run("probing", new Prober(contact).RunAsync));
    }

    public ConnectionStart? ActiveSince => _contact.ActiveSince;

    public DuplicateGuard Duplicates { get; }

    /// <summary>Returns the slot of the stream that the peer dials and this member writes to.</summary>
    public StreamSlot Slot(StreamKind kind) => kind == StreamKind.Append ? _appends : _messages;

    public void Update(IReadOnlyList<string> peerUrls) => _contact.Urls.Replace(peerUrls);

    /// <summary>Sends the message on the best available route. Drops it if that route's queue is full.</summary>
    public void Send(Message message, bool isDirect)
    {
        if (_contact.IsExcluded)
        {
            return;
        }

        var slot = message.Type == MessageType.Append && _appends.IsAttached ? _appends : _messages;
        var isQueued = slot.IsAttached ? slot.TryQueue(message, isDirect) : _pipeline.TryQueue(message);
        if (!isQueued)
        {
            _contact.ReportDropped(slot.IsAttached ? slot.Source : Pipeline.Source);
        }
    }

    public void SendSnapshot(Message message, ISnapshotContent content) => _snapshots.Send(message, content);

    /// <summary>Closes all connections to this peer. Queued messages are lost.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _messages.Stop();
        _appends.Stop();
        await _running;
        await _snapshots.Sending;
        _stop.Dispose();
    }

    private Task Run(string name, Func<CancellationToken, Task> work) =>
        PeerTask.RunAsync(name, _contact, work, _stop.Token);
}
