using System.Net;
using System.Net.Http.Headers;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Raft.Wire;
using Netcd.Transport.Framing;

namespace Netcd.Transport.Outbound;

/// <summary>The body of a snapshot request, streamed directly to the connection.</summary>
internal sealed class SnapshotBody : HttpContent
{
    /// <summary>etcd and netcd have a read timeout of 5 s. The first pass over a large store takes longer.</summary>
    private static readonly TimeSpan TrickleInterval = TimeSpan.FromSeconds(1);

    private readonly ISnapshotContent _content;
    private readonly Dialect _dialect;
    private readonly TimeProvider _time;
    private readonly ReadOnlyMemory<byte> _head;
    private readonly ReadOnlyMemory<byte> _tail;
    private readonly long _messageBytes;

    public SnapshotBody(Message message, ISnapshotContent content, Dialect dialect, TimeProvider time)
    {
        (_content, _dialect) = (content, dialect);
        _time = time;
        (_head, _tail) = SnapshotMessageCodec.Frame(message, content.LengthBytes, dialect);
        _messageBytes = _head.Length + content.LengthBytes + _tail.Length;
        Headers.ContentType = new MediaTypeHeaderValue(
            dialect == Dialect.Etcd23 ? "application/protobuf" : "application/octet-stream");
    }

    /// <summary>The number of state bytes written: the v2 store and the backend.</summary>
    public long StateBytes { get; private set; }

    /// <summary>As in etcd, a 2.3 body is an ordinary message of known length, and a 3.4 body is a stream of unknown length.</summary>
    protected override bool TryComputeLength(out long length)
    {
        length = _dialect == Dialect.Etcd23 ? _messageBytes : 0;
        return _dialect == Dialect.Etcd23;
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    /// <summary>Writes on a dedicated thread, because the store writes its JSON synchronously.</summary>
    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        using var output = new StreamBufferWriter(stream, cancellationToken);
        var writing = Task.Factory.StartNew(() => Write(output), cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        try
        {
            while (!writing.IsCompleted)
            {
                await writing.WaitAsync(TrickleInterval, _time, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await output.TrickleAsync();
            }
        }
        finally
        {
            await writing;
        }
    }

    private void Write(StreamBufferWriter output)
    {
        if (_dialect == Dialect.Etcd34)
        {
            BigEndian.Write(output, (ulong)_messageBytes);
        }

        output.WriteAll(_head.Span);
        output.Flush(); // A member that has asked for a snapshot now waits for this one.
        _content.Write(output);
        output.WriteAll(_tail.Span);
        var start = output.TotalBytes;
        if (_dialect == Dialect.Etcd34)
        {
            _content.WriteBackend(output);
        }

        output.Flush();
        StateBytes = _content.LengthBytes + output.TotalBytes - start;
    }
}
