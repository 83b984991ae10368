using System.Buffers;
using Microsoft.AspNetCore.Http;
using Netcd.Http.Connections;

namespace Netcd.Http.Http2;

/// <summary>Sends a response of an <see cref="Http2Server"/> in <see cref="Slices"/>.</summary>
public static class Http2Slices
{
    /// <summary>Returns the size of the next slice, by the windows of the stream and the connection, and by the socket.</summary>
    public static int Measure(HttpContext stream)
    {
        ArgumentNullException.ThrowIfNull(stream);
        var windowBytes = InlineKestrel.ReadSendWindow(stream.Features) ?? Slices.AssumedFreeBytes;
        return Slices.SizeFor(windowBytes <= 0 ? 0 : Math.Min(windowBytes, ConnectionWindow.Of(stream)?.MeasureFree() ?? 0));
    }

    /// <summary>Copies a slice into small blocks, so that a rest which has to wait keeps only its own. The caller flushes.</summary>
    public static void Write(HttpContext stream, ReadOnlySpan<byte> slice)
    {
        ArgumentNullException.ThrowIfNull(stream);
        if (slice.Length > Slices.BytesMin)
        {
            ConnectionWindow.Of(stream)?.OnSlice(slice.Length - Slices.BytesMin);
        }

        stream.Response.BodyWriter.Write(slice);
    }

    /// <summary>Counts the events of a stream that are partly sent. Their window updates do not wait behind new requests.</summary>
    public static void AddSlicedEvents(HttpContext stream, int count)
    {
        ArgumentNullException.ThrowIfNull(stream);
        ConnectionWindow.Of(stream)?.AddSlicedEvents(count);
    }
}
