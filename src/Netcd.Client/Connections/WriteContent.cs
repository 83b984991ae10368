using System.Net;
using Netcd.SharedSource.Clients;

namespace Netcd.Client.Connections;

/// <summary>The body of a write. HTTP asks for it only once it has a connection, which marks the attempt as sent.</summary>
internal sealed class WriteContent(ReadOnlyMemory<byte> bytes, MonitoredCall? call) : HttpContent
{
    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        MarkSent();
        return stream.WriteAsync(bytes, cancellationToken).AsTask();
    }

    protected override void SerializeToStream(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        MarkSent();
        stream.Write(bytes.Span);
    }

    protected override bool TryComputeLength(out long length)
    {
        length = bytes.Length;
        return true;
    }

    private void MarkSent()
    {
        call?.MarkSent();
        call?.RecordTransfer(bytes.Length);
    }
}
