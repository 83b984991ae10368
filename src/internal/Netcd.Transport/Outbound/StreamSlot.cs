using Netcd.Http;
using Netcd.Raft.Messages;
using Netcd.Transport.Framing;

namespace Netcd.Transport.Outbound;

/// <summary>Holds the current stream of one kind that a peer has dialed, if any. Thread-safe.</summary>
internal sealed class StreamSlot(PeerContext contact, StreamKind kind)
{
    private readonly Lock _gate = new();
    private OutgoingStream? _stream;
    private bool _isStopped;

    /// <summary>The name in log lines.</summary>
    public string Source { get; } = StreamKinds.NameOf(kind);

    public bool IsAttached => _stream is { IsClosed: false };

    /// <summary>Enqueues a message. Returns false if there is no stream or its queue is full.</summary>
    public bool TryQueue(Message message, bool isDirect) => _stream is { } stream && stream.TryQueue(message, isDirect);

    /// <summary>Replaces the current stream with a new one and writes to it until it closes.</summary>
    public async Task ServeAsync(HttpExchange exchange)
    {
        var stream = new OutgoingStream(contact, kind);
        Attach(stream);
        contact.LogStateChange($"established {kind} writer", suppressed => TransportLog.Established(
            contact.Local.Logger, contact.Member, Source, "writer", suppressed));
        try
        {
            await stream.RunAsync(exchange);
        }
        finally
        {
            stream.Close();
            Interlocked.CompareExchange(ref _stream, value: null, comparand: stream);
        }
    }

    /// <summary>Closes the current stream and any that attaches later.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _isStopped = true;
            _stream?.Close();
        }
    }

    private void Attach(OutgoingStream stream)
    {
        OutgoingStream? old;
        lock (_gate)
        {
            old = Interlocked.Exchange(ref _stream, stream);
            if (_isStopped)
            {
                stream.Close();
            }
        }

        contact.MarkActive();
        if (old is { IsClosed: false })
        {
            old.Close();
            contact.LogStateChange($"replaced {kind}", suppressed => TransportLog.Replaced(
                contact.Local.Logger, contact.Member, Source, suppressed));
        }
    }
}
